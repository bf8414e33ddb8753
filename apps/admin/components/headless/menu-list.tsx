'use client'
import * as Ariakit from '@ariakit/react/menu'
import type { ComponentProps } from 'react'

/** A menu in which the arrow keys, Home, End and an item's first letters move the focus. */
export function MenuList(props: ComponentProps<'div'>) {
  const store = Ariakit.useMenuStore({ open: true, focusLoop: true, compositeElementInFocusOrder: false })
  return <Ariakit.MenuList store={store} {...props} />
}

export function MenuItem(props: ComponentProps<'button'>) {
  return (
    <Ariakit.MenuItem
      hideOnClick={false}
      focusOnHover={false}
      blurOnHoverEnd={false}
      render={<button {...props} />}
    />
  )
}
