<script lang="ts">
  import { useHome, usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import { narrow as narrowWindow } from "../ui/narrow";

  /** Toggles the people panel, which is a drawer on phones. */
  const { language, preferences } = usePage();
  const home = useHome();
  const t = $derived(language.t.home);
  const narrow = matchMedia(narrowWindow);
  const shown = $derived(preferences.peopleOpen || home.peopleDrawer);

  function toggle() {
    if (narrow.matches) home.peopleDrawer = !home.peopleDrawer;
    else preferences.peopleOpen = !preferences.peopleOpen;
  }
</script>

<button
  type="button"
  class="icon-button"
  class:shown
  data-testid="people-toggle"
  title={t.showPeople}
  aria-label={t.showPeople}
  aria-expanded={shown}
  onclick={toggle}
>
  <Icon name="people" />
</button>

<style>
  @media (min-width: 760px) and (min-height: 480.1px) {
    .shown {
      background: var(--ember-wash);
      color: var(--ink);
    }
  }
</style>
