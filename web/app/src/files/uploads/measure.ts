export interface Size {
  width: number;
  height: number;
}

/**
 * The display size of an image or video; undefined if the browser cannot decode it. `url` is local, so no timeout is
 * needed.
 */
export function measure(url: string, type: string): Promise<Size | undefined> {
  return new Promise((resolve) => {
    if (type.startsWith("image/")) {
      const image = new Image();
      image.onload = () => resolve({ width: image.naturalWidth, height: image.naturalHeight });
      image.onerror = () => resolve(undefined);
      image.src = url;
    } else if (type.startsWith("video/")) {
      const video = document.createElement("video");
      video.preload = "metadata";
      video.muted = true;
      video.onloadedmetadata = () =>
        resolve(video.videoWidth > 0 ? { width: video.videoWidth, height: video.videoHeight } : undefined);
      video.onerror = () => resolve(undefined);
      video.src = url;
    } else resolve(undefined);
  });
}
