/** PNG files of 1200 × 800 px for tests that send an image. */
import { Canvas } from '../src/demo/images/canvas.ts'
import { containerDoors } from '../src/demo/images/container.ts'

export const blankImage = (): Buffer => new Canvas().toPng()

export const containerImage = (): Buffer => containerDoors().toPng()
