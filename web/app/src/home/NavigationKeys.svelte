<script lang="ts">
  import { tick } from "svelte";
  import { useHome, useOptionalRoomPart, usePage } from "../state/context";
  import { useLists } from "../state/home/lists.svelte";
  import { openComposer } from "../state/room/open-composer.svelte";
  import { adjacent, isUnread } from "../text/destinations";
  import { pathOfView } from "../text/view";
  import { focusedKind, navigationKeyOf } from "../ui/navigation-keys";
  import { isTextInput, producesText } from "../ui/shortcuts";
  import { focusContent, pressJoin } from "./focus-content";
  import QuickSwitcher from "./QuickSwitcher.svelte";
  import { TypeAhead } from "./type-ahead";

  /** Moving between rooms and conversations by keyboard. */
  const { language, preferences, toasts } = usePage();
  const home = useHome();
  const lists = useLists();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));

  /** The user's last input pressed a button by keyboard. */
  let pressedButton = false;

  function onkeydown(event: KeyboardEvent) {
    const action = navigationKeyOf(event, focusedKind(event.target));
    const activates = !action && (event.key === "Enter" || event.key === " ");
    pressedButton = activates && event.target instanceof HTMLButtonElement;
    if (!action) return holdTyped(event);
    const closes = action.kind === "switcher" && lists.switcherOpen;
    if (!closes && document.querySelector("dialog[open], [role=menu]")) return;
    event.preventDefault();
    // The composer and the lists have their own use for arrow keys.
    event.stopPropagation();
    if (action.kind === "step") return step(action.step, action.unread);
    if (event.repeat) return;
    if (action.kind === "join") pressJoin();
    else lists.switcherOpen = !closes;
  }

  const ahead = new TypeAhead();

  /** A room has no composer until the server has opened its conversation. */
  function holdTyped(event: KeyboardEvent) {
    if (openComposer.exists || home.view.kind === "start" || home.inVoiceRoom || home.callShown) return;
    const isCharacter = producesText(event) && [...event.key].length === 1; // not a dead key
    if (event.isComposing || isTextInput(event.target) || !(isCharacter || event.key === "Backspace")) return;
    const talks = roomInfo !== undefined && event.code === preferences.talkKey.code;
    if (talks || document.querySelector("dialog[open], :popover-open")) return;
    if (ahead.press(pathOfView(home.view), event.key)) event.preventDefault();
  }

  // By the tick, the composer has its stored draft.
  $effect(() => {
    if (!openComposer.exists) return;
    void tick().then(() => {
      const text = ahead.take(pathOfView(home.view));
      if (text !== "") openComposer.type(text);
    });
  });

  function step(by: -1 | 1, unread: boolean) {
    const next = adjacent(lists.destinations, home.view, by, (destination) =>
      unread ? isUnread(destination.conversation) : lists.isListed(destination),
    );
    if (next?.view) {
      home.show(next.view);
      toasts.announcer.announce(next.title);
    } else if (unread) toasts.show(language.t.sidebar.noUnread);
  }

  // Joining and leaving remove the button that was pressed. After a click or while typing the focus must not go to
  // Mute, where the next Space would open the microphone.
  $effect(() => {
    void roomInfo;
    void tick().then(() => {
      if (pressedButton && document.activeElement === document.body) focusContent();
    });
  });
</script>

<svelte:window onkeydowncapture={onkeydown} onpointerdowncapture={() => (pressedButton = false)} />

{#if lists.switcherOpen}<QuickSwitcher onclose={() => (lists.switcherOpen = false)} />{/if}
