/** An offscreen pixel buffer, used when there are too many operations to draw each one with a canvas call. */

export function createRaster(columns, rows) {
  const canvas = new OffscreenCanvas(columns, rows);
  const context = canvas.getContext('2d');
  const image = context.createImageData(columns, rows);
  const pixels = new Uint32Array(image.data.buffer);

  return {
    /** Sets a pixel's colour. Painting the same pixel again makes it more opaque. */
    put(column, row, colour, alpha) {
      const position = row * columns + column;
      const before = pixels[position] >>> 24;
      pixels[position] = ((before + (255 - before) * alpha) << 24) | colour;
    },
    /**
     * Copies the buffer to the canvas context `target`. Each row is scaled to a height of `tall` pixels, and
     * the rows start `step` pixels apart.
     */
    drawOn(target, { left, top, wide, tall, step }) {
      context.putImageData(image, 0, 0);
      target.imageSmoothingEnabled = false;
      for (let row = 0; row < rows; row += 1)
        target.drawImage(canvas, 0, row, columns, 1, left, top + row * step, wide, tall);
    },
  };
}

/** Converts `#rrggbb` to a little-endian pixel value without alpha. */
export function pixelColour(text) {
  const [red, green, blue] = [1, 3, 5].map((at) => Number.parseInt(text.slice(at, at + 2), 16));
  return (blue << 16) | (green << 8) | red;
}
