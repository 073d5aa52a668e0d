<script lang="ts">
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";

  /** Toggles whether the user joins the next room muted. */
  const page = usePage();
  const { language, preferences, toasts } = page;
  const silent = $derived(!preferences.joinsTalking);
  const label = $derived(
    preferences.talkMode !== "open"
      ? page.talkHint
      : silent
        ? language.t.voice.unmuteBefore
        : language.t.voice.muteBefore,
  );

  function toggle() {
    // Key-based talk modes always join muted.
    if (preferences.talkMode !== "open") toasts.show(page.talkHint);
    else preferences.joinAs = silent ? "talk" : "muted";
  }
</script>

<button
  type="button"
  class="icon-button"
  class:silent
  data-testid="mute-before"
  aria-pressed={silent}
  title={label}
  aria-label={label}
  onclick={toggle}
>
  <Icon name={silent ? "microphone-off" : "microphone"} />
</button>

<style>
  .silent {
    color: var(--alarm);
  }
</style>
