/** An offscreen pixel buffer, used when there are too many operations to draw each one with a canvas call. */

type Placement = Readonly<Record<'left' | 'top' | 'wide' | 'tall' | 'step', number>>;

export function createRaster(columns: number, rows: number) {
  const canvas = new OffscreenCanvas(columns, rows);
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('the browser cannot draw on a canvas');
  const image = context.createImageData(columns, rows);
  const pixels = new Uint32Array(image.data.buffer);

  return {
    /** Sets a pixel's colour. Painting the same pixel again makes it more opaque. */
    put(column: number, row: number, colour: number, alpha: number): void {
      const position = row * columns + column;
      const before = (pixels[position] ?? 0) >>> 24;
      pixels[position] = ((before + (255 - before) * alpha) << 24) | colour;
    },
    /**
     * Copies the buffer to the canvas context `target`. Each row is scaled to a height of `tall` pixels, and
     * the rows start `step` pixels apart.
     */
    drawOn(target: CanvasRenderingContext2D, { left, top, wide, tall, step }: Placement): void {
      context.putImageData(image, 0, 0);
      target.imageSmoothingEnabled = false;
      for (let row = 0; row < rows; row += 1)
        target.drawImage(canvas, 0, row, columns, 1, left, top + row * step, wide, tall);
    },
  };
}

/** Converts `#rrggbb` to a little-endian pixel value without alpha. */
export function pixelColour(text: string): number {
  const byteAt = (at: number): number => Number.parseInt(text.slice(at, at + 2), 16);
  return (byteAt(5) << 16) | (byteAt(3) << 8) | byteAt(1);
}
