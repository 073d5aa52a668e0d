/** A pan and zoom state. At `scale` 1 the image fits the viewport; `x` and `y` are its offset from the center. */
export interface View {
  readonly scale: number;
  readonly x: number;
  readonly y: number;
}

export interface Box {
  readonly width: number;
  readonly height: number;
}

export const fitted: View = { scale: 1, x: 0, y: 0 };
const maxScale = 8;

/** Zooms by `factor` around a fixed point, given relative to the viewport's center. */
export function zoomed(
  { scale, x, y }: View,
  factor: number,
  at: { x: number; y: number },
  picture: Box,
  viewport: Box,
): View {
  const next = Math.min(maxScale, Math.max(1, scale * factor));
  const by = next / scale;
  return clampView({ scale: next, x: at.x - (at.x - x) * by, y: at.y - (at.y - y) * by }, picture, viewport);
}

/** Clamps the pan so that no edge of a zoomed image enters the viewport. */
export function clampView({ scale, x, y }: View, picture: Box, viewport: Box): View {
  const spare = (size: number, room: number) => Math.max(0, (size * scale - room) / 2);
  const clamp = (value: number, limit: number) => Math.min(limit, Math.max(-limit, value));
  return {
    scale,
    x: clamp(x, spare(picture.width, viewport.width)),
    y: clamp(y, spare(picture.height, viewport.height)),
  };
}
