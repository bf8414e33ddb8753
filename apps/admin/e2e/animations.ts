/** An init script that ends animations at once: the browser draws each of their frames in software. */
export function skipAnimations(): void {
  const sheet = new CSSStyleSheet()
  // PatternFly's drawer and tabs wait for `transitionend`, which a transition without a duration does not fire.
  sheet.replaceSync(`:not(.pf-v6-c-drawer__panel, .pf-v6-c-tabs__scroll-button), ::before, ::after {
    animation-delay: 0s !important;
    animation-duration: 0s !important;
    transition: none !important;
    caret-animation: manual;
  }`)
  // Unlike a style element, it is not subject to the content security policy.
  document.adoptedStyleSheets.push(sheet)
}
