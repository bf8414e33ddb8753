// Next.js runs this file before any module of a page.
import './browsers/polyfills.ts'
