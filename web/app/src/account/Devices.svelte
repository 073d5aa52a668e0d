<script lang="ts">
  import type { Device } from "@hubbub/client";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";

  /** The account's signed-in devices. */
  let { devices, ondevices }: { devices: readonly Device[]; ondevices: (devices: readonly Device[]) => void } =
    $props();
  const { language } = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(language.t.account);
  const attempt = new FormRequest(() => t.problem);
  const sorted = $derived(devices.toSorted((a, b) => Number(b.current) - Number(a.current) || b.usedAt - a.usedAt));

  async function end(device: Device) {
    const words = language.t.confirm.signOutDevice;
    if (!(await confirm({ ...words, title: words.title(device.label) }))) return;
    await attempt.run(async () => ondevices(await connection.client!.accounts.signOutDevice(device.id)));
  }
</script>

<p>{t.own.devicesHint}</p>
<ul>
  {#each sorted as device (device.id)}
    <Row
      title={device.label}
      badge={device.current ? t.own.thisDevice : undefined}
      line={device.current
        ? t.own.since(language.when.ago(device.createdAt, Date.now()))
        : t.own.used(language.when.ago(device.usedAt, Date.now()))}
      data-testid="device"
      data-current={String(device.current)}
    >
      {#snippet tools()}
        {#if !device.current}
          <button
            type="button"
            class="button quiet"
            data-testid="sign-out-device"
            aria-label={t.own.signOutName(device.label)}
            disabled={attempt.busy}
            onclick={() => end(device)}
          >
            {t.signOut}
          </button>
        {/if}
      {/snippet}
    </Row>
  {/each}
</ul>
<FormError text={attempt.problem} />

<style>
  p {
    margin-bottom: 10px;
    font-size: 0.9375rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
