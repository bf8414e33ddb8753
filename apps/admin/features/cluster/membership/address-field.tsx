'use client'

import { t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { ChoicesField } from '../../../components/forms/choice-field.tsx'
import type { FieldProps } from '../../../components/forms/custom-field.tsx'
import { trpc } from '../../../lib/api.ts'

/** Addresses that only this machine, or only its own cable, can use. */
const unusable = /^(127\.|169\.254\.|::1$|fe[89ab])/i

interface OwnAddress {
  address: string
  /** Name of the interface. */
  on: string
}

/** Where this node is reached on the LAN, the announced addresses first. */
export function useOwnAddresses(): OwnAddress[] {
  const node = useQuery(trpc.settings.node.queryOptions())
  return (node.data?.interfaces ?? [])
    .toSorted((left, right) => Number(right.announced) - Number(left.announced))
    .flatMap(({ name, addresses }) =>
      addresses
        .map((address) => ({ address: address.replace(/\/\d+$/, ''), on: name }))
        .filter(({ address }) => !unusable.test(address)),
    )
}

/** Where the other nodes reach this one: one of its LAN addresses, or a name that the facility's DNS knows. */
export function AddressField({ offered, ...props }: FieldProps<string> & { offered: OwnAddress[] }) {
  const [isAsked, setIsAsked] = useState(false)
  return (
    <ChoicesField
      {...props}
      choices={({ control, value, onChange }) => {
        const isOther = isAsked || !offered.some(({ address }) => address === value)
        const choose = (address: string, isTyped: boolean) => () => {
          setIsAsked(isTyped)
          onChange(address)
        }
        return [
          ...offered.map(({ address, on }) => ({
            key: address,
            label: (
              <>
                <span className="hf-code">{address}</span>{' '}
                <span className="hf-subtle">{t`on ${{ interfaceName: on }}`}</span>
              </>
            ),
            isChosen: !isOther && address === value,
            onChoose: choose(address, false),
          })),
          {
            key: 'other',
            label: t`A host name or another address`,
            description: t`All other nodes must be able to reach it. A host name must resolve in the facility’s DNS.`,
            isChosen: isOther,
            onChoose: choose('', true),
            body: (
              <TextInput
                {...control}
                aria-label={t`Host name or address`}
                value={value}
                onChange={(_event, text) => onChange(text)}
                spellCheck={false}
              />
            ),
          },
        ]
      }}
    />
  )
}
