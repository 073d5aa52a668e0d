/**
 * Creates state that other components may read after the creating one is gone. Svelte stops updating a `$derived` whose
 * component is destroyed, and warns (`derived_inert`). `create` must start no effect, since nothing would end it.
 */
export function unowned<T>(create: () => T): T {
  let value!: T;
  $effect.root(() => {
    value = create();
  });
  return value;
}
