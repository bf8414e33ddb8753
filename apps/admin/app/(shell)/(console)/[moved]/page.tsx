import { movedPages } from '../../../../lib/navigation/moved-addresses.ts'

export const dynamicParams = false

export const generateStaticParams = () => movedPages.map((path) => ({ moved: path.slice(1) }))

/** A page that has moved. `ConsoleFrame` redirects it. */
export default function Page() {
  return null
}
