<script lang="ts">
  import type { User } from "@hubbub/client";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Modal from "../ui/Modal.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import PersonPicker from "../ui/PersonPicker.svelte";

  interface Props {
    title: string;
    /** The submit button's label. */
    action: string;
    /** What choosing somebody means. */
    hint?: string;
    ondone: (people: User[]) => void;
    onclose: () => void;
  }
  /** A people picker for direct and group conversations. */
  let { title, action, hint, ondone, onclose }: Props = $props();
  const { language } = usePage();
  const home = useHome();
  const connection = useConnection();
  const people = usePeople();
  const t = $derived(language.t.home);

  let chosen = $state.raw<readonly User[]>([]);
  let online = $state.raw<readonly User[]>([]);
  const excluded = $derived([home.account?.id ?? "", ...chosen.map(({ id }) => id)]);

  // Candidates are online users, including guests, and all accounts.
  void connection.client?.users().then(
    (users) => (online = users),
    () => {},
  );

  function choose(person: User) {
    chosen = [...chosen, person];
  }

  function onemptykey({ key }: KeyboardEvent) {
    if (key === "Backspace") chosen = chosen.slice(0, -1);
    else if (key === "Enter") done();
  }

  function done() {
    if (chosen.length === 0) return;
    ondone([...chosen]);
    onclose();
  }
</script>

<Modal {title} testid="new-message-dialog" {onclose}>
  <form
    onsubmit={(event) => {
      event.preventDefault();
      done();
    }}
  >
    {#if hint}<p>{hint}</p>{/if}
    {#if chosen.length > 0}
      <ul class="chosen">
        {#each chosen as person (person.id)}
          <li>
            <button
              type="button"
              title={t.remove(people.label(person))}
              aria-label={t.remove(people.label(person))}
              onclick={() => (chosen = chosen.filter(({ id }) => id !== person.id))}
            >
              <PersonName {person} />
              <Icon name="close" size={15} />
            </button>
          </li>
        {/each}
      </ul>
    {/if}
    <PersonPicker
      label={t.toWhom}
      placeholder={t.findPeople}
      testid="find-people"
      matchTestid="found-person"
      known={online}
      {excluded}
      collects
      onpick={choose}
      {onemptykey}
    />
    <div class="form-actions">
      <button type="submit" class="button primary" data-testid="start-writing" disabled={chosen.length === 0}>
        {action}
      </button>
    </div>
  </form>
</Modal>

<style>
  form {
    display: grid;
    gap: 14px;
  }
  .chosen {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  .chosen button {
    display: inline-flex;
    align-items: center;
    gap: 6px;
    min-height: 34px;
    padding: 0 10px 0 14px;
    border-radius: 999px;
    background: var(--ember-wash);
    color: color-mix(in oklab, var(--ember), var(--ink) 30%);
    font-weight: 600;
  }
</style>
