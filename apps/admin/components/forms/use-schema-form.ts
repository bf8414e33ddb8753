'use client'

import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { useMutation } from '@tanstack/react-query'
import { type FormEvent, useEffect, useState } from 'react'
import { type Control, type DefaultValues, type FieldValues, type Path, useForm } from 'react-hook-form'
import type { ZodType } from 'zod'
import { failureOf } from '../../lib/errors.ts'
import { checkBy, faultsOutOfSight, sentence } from './check-by.ts'

/** One field of a form, as the field components take it. */
export interface FormField<Value> {
  control: Control
  name: string
  /** Never set: it tells the compiler what the field holds. */
  holds?: Value
}

/** What the frame around the fields needs to know. */
export interface FormState {
  submit: (event: FormEvent) => void
  isPending: boolean
  isChanged: boolean
  isReadOnly: boolean
  /** Why the form was refused, unless a field says it. */
  error: unknown
  discard: () => void
  /** Takes in what somebody else saved meanwhile, around what was typed here; absent when there is no conflict. */
  merge?: (() => void) | undefined
}

interface SchemaFormOptions<Values extends FieldValues, Checked> {
  /** Of the contract, so that the node checks by the same bounds and says the same. */
  schema: ZodType<Checked, Values>
  /**
   * What the fields show at first. Newer values replace them as long as nothing is typed.
   * A record's version belongs here: the query changes while the form is open, and `send` would see the newest one.
   */
  values: Values
  /** Sends what the schema made of the values. A form that stays open returns what it shows from then on. */
  send: (checked: Checked) => Promise<Values | undefined>
  /** The field that a refusal is about, with a text of its own where the node's does not fit there. */
  refusals?: Partial<Record<ErrorCode, Path<Values> | [field: Path<Values>, text: string]>>
  /** Loads the newest values after a conflict. */
  load?: () => Promise<Values>
  isReadOnly?: boolean
}

/** A form by a schema of the contract. What is typed stays until it is accepted or discarded. */
export function useSchemaForm<Values extends FieldValues, Checked>({
  schema,
  values,
  send,
  refusals = {},
  load,
  isReadOnly = false,
}: SchemaFormOptions<Values, Checked>) {
  const form = useForm<Values, unknown, Checked>({
    resolver: checkBy(schema),
    defaultValues: values as DefaultValues<Values>,
    // An error that came when a field is left would move the button away from below the pointer.
    mode: 'onSubmit',
    disabled: isReadOnly,
  })
  /** Fields that are drawn this time. */
  const drawn = new Set<string>()
  const [outOfSight, setOutOfSight] = useState<HoldfastError | null>(null)
  const isChanged = Object.keys(form.formState.dirtyFields).length > 0
  const show = (shown: Values) => form.reset(shown, { keepFieldsRef: true })

  const newest = JSON.stringify(values)
  // biome-ignore lint/correctness/useExhaustiveDependencies: only newer values count
  useEffect(() => {
    if (!isChanged) show(values)
  }, [newest])

  /** The field that says why the form was refused; null when none does. */
  const placeOf = (error: unknown) => {
    const { code, text } = failureOf(error)
    const refusal = code === 'unreachable' ? undefined : refusals[code]
    if (refusal !== undefined)
      return typeof refusal === 'string' ? { field: refusal, text } : { field: refusal[0], text: refusal[1] }
    // A node of another version may hold other bounds; it names the field.
    const [, name = '', fault = ''] = /^(\w+): ([^;]+)/.exec(code === 'bad-request' ? text : '') ?? []
    return name in values ? { field: name as Path<Values>, text: sentence(fault) } : null
  }
  const sending = useMutation({
    mutationFn: send,
    // What was sent may be a password or a key: it goes with the form.
    gcTime: 0,
    onSuccess: (shown) => shown && show(shown),
    onError: (error) => {
      const place = placeOf(error)
      if (place !== null)
        form.setError(place.field, { type: 'node', message: place.text }, { shouldFocus: true })
    },
  })
  const loading = useMutation({
    mutationFn: load,
    onSuccess: (fresh) => {
      form.reset(fresh, { keepDirtyValues: true })
      sending.reset()
    },
  })
  const { error } = sending
  const isConflict = error !== null && failureOf(error).code === 'conflict'
  return {
    ...form,
    field: <Name extends keyof Values & string>(name: Name): FormField<Values[Name]> => {
      drawn.add(name)
      return { control: form.control as unknown as Control, name }
    },
    submit: form.handleSubmit(
      (checked) => {
        setOutOfSight(null)
        sending.mutate(checked)
      },
      (errors) => {
        const faults = faultsOutOfSight(errors as Parameters<typeof faultsOutOfSight>[0], drawn)
        setOutOfSight(faults === null ? null : new HoldfastError('bad-request', faults))
      },
    ),
    isPending: sending.isPending,
    isChanged,
    isReadOnly,
    error: outOfSight ?? (error === null || placeOf(error) !== null ? null : error),
    discard: () => {
      setOutOfSight(null)
      sending.reset()
      show(values)
    },
    merge: load !== undefined && isConflict ? () => loading.mutate() : undefined,
  }
}
