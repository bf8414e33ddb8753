import { NotFound } from '../components/failures/not-found.tsx'

export default function NotFoundPage() {
  return <NotFound />
}
