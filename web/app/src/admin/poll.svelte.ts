/** The latest result of a repeated request. Create it while a component initializes: it stops with the component. */
export class Poll<T> {
  value = $state.raw<T>();
  /** The last request failed, so `value` is outdated. */
  failed = $state(false);

  /** It starts over when reactive state changes that `request` reads, and pauses while the page is hidden. */
  constructor(request: () => Promise<T> | undefined, interval: number) {
    $effect(() => {
      let stopped = false;
      let timer: ReturnType<typeof setTimeout> | undefined;
      const run = async () => {
        try {
          const value = await request();
          if (!stopped) [this.value, this.failed] = [value ?? this.value, value === undefined];
        } catch {
          if (!stopped) this.failed = true;
        }
        if (!stopped) wait();
      };
      const wait = () => void (timer = setTimeout(() => (document.hidden ? wait() : void run()), interval));
      void run();
      return () => {
        stopped = true;
        clearTimeout(timer);
      };
    });
  }
}
