<script lang="ts">
  import { usePage } from "../state/context";
  import { isInAppBrowser } from "../text/in-app-browser";
  import { detectBrowser } from "./browser";
  import type { CaptureError } from "../state/app/capture.svelte";
  import DevicePicker from "../ui/DevicePicker.svelte";
  import Icon from "../ui/Icon.svelte";

  interface Props {
    device?: "microphone" | "camera";
    trouble: CaptureError;
    /** The retry action. Defaults to opening the device. */
    onretry?: () => void;
    /** In the lobby, the user can join without the device. */
    inLobby?: boolean;
  }
  let { device = "microphone", trouble, onretry, inLobby = true }: Props = $props();

  const page = usePage();
  const { devices, language } = page;
  const t = $derived(language.t.help);
  const capture = $derived(page[device]);
  const choices = $derived(device === "microphone" ? devices.microphones : devices.cameras);
  const browser = detectBrowser(navigator.userAgent, navigator.maxTouchPoints);
  const steps = $derived({
    chromium: t.deniedChromium,
    firefox: t.deniedFirefox,
    safari: t.deniedSafari,
    ios: t.deniedIos,
    android: t.deniedAndroid,
    other: t.deniedOther,
  });
  const inApp = isInAppBrowser(navigator);
  const [title, text] = $derived(
    (
      {
        insecure: [t.insecureTitle, t.insecure(t.device[device])],
        unsupported: [t.unsupportedTitle, inApp ? t.inApp : t.unsupported],
        denied: [t.deniedTitle, inApp ? t.inApp : steps[browser](t.device[device])],
        none: [t.noneTitle, t.none],
        busy: [t.busyTitle, t.busy],
        failed: [t.failedTitle, t.failed],
      } as const
    )[trouble],
  );
  const retryable = $derived(trouble !== "insecure" && trouble !== "unsupported");

  function tryOther(id: string) {
    page.preferences[device] = id;
    retry();
  }

  function retry() {
    if (onretry) onretry();
    else void capture.open();
  }

  // Retry when a device is plugged in.
  $effect(() => {
    if (trouble !== "none") return;
    devices.onchange = retry;
    return () => (devices.onchange = () => {});
  });
</script>

<section data-testid="{device}-help" data-problem={trouble} role="alert">
  <h2><Icon name={device === "microphone" ? "microphone-off" : "video-off"} size={20} /> {title(t.device[device])}</h2>
  <p>{text}</p>
  {#if trouble === "denied" && !inApp}<p class="soft">{t.deniedSystem}</p>{/if}
  {#if inLobby}<p class="soft">{t.without}</p>{/if}
  {#if (trouble === "busy" || trouble === "failed") && choices.length > 1}
    <DevicePicker kind={device} testid="help-{device}" onpick={tryOther} />
  {/if}
  <div class="actions">
    {#if retryable}
      <button type="button" class="button" onclick={retry} disabled={capture.opening}>{language.t.app.retry}</button>
    {/if}
  </div>
</section>

<style>
  section {
    display: grid;
    gap: 8px;
    padding: 16px 18px;
    border-radius: 18px;
    background: var(--ember-wash);
  }
  h2 {
    display: flex;
    align-items: center;
    gap: 8px;
    font-size: 1.0625rem;
    letter-spacing: 0;
  }
  p {
    font-size: 0.9375rem;
  }
  .soft {
    font-size: 0.875rem;
    opacity: 0.85;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    margin-top: 4px;
  }
</style>
