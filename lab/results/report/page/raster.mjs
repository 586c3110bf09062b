/** A picture made pixel by pixel, for operations that are too many to be drawn one by one. */

export function createRaster(columns, rows) {
  const canvas = new OffscreenCanvas(columns, rows);
  const context = canvas.getContext('2d');
  const image = context.createImageData(columns, rows);
  const pixels = new Uint32Array(image.data.buffer);

  return {
    /** The last colour on a pixel is seen, and each makes it stronger. */
    put(column, row, colour, alpha) {
      const place = row * columns + column;
      const before = pixels[place] >>> 24;
      pixels[place] = ((before + (255 - before) * alpha) << 24) | colour;
    },
    /** Each of its rows as high and as far from the next one as wanted. */
    drawOn(target, { left, top, wide, tall, step }) {
      context.putImageData(image, 0, 0);
      target.imageSmoothingEnabled = false;
      for (let row = 0; row < rows; row += 1)
        target.drawImage(canvas, 0, row, columns, 1, left, top + row * step, wide, tall);
    },
  };
}

/** `#rrggbb` as the bytes of a pixel, the last of them first. */
export function pixelColour(text) {
  const [red, green, blue] = [1, 3, 5].map((at) => Number.parseInt(text.slice(at, at + 2), 16));
  return (blue << 16) | (green << 8) | red;
}
