<script lang="ts">
  import type { AccessGrant } from "@hubbub/client";
  import { accessWords } from "../i18n/access-words";
  import { usePage, usePeople } from "../state/context";
  import { describeGrant, titleOfGrant } from "./grant-text";

  interface Props {
    grants: readonly AccessGrant[];
    /** The IDs of the ticked ones. */
    chosen: string[];
    /** What ticking does; by default, that a grant keeps working. */
    legend?: string;
    hint?: string;
    /** The room that they are all for, and that need not be named. */
    room?: string | undefined;
    testid?: string;
  }
  /** Lists the invites, links and keys that a change concerns, and lets the user choose among them. */
  let { grants, chosen = $bindable(), legend, hint, room, testid = "keep-grant" }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const t = $derived(accessWords(language.locale));

  function titleOf(grant: AccessGrant): string {
    const title = titleOfGrant(grant, language);
    return grant.title && grant.room !== room ? t.inRoom(title, grant.title) : title;
  }

  function describe(grant: AccessGrant): string {
    const creator = grant.by === undefined ? undefined : people.of(grant.by);
    const line = describeGrant(grant, language, creator && people.label(creator));
    return grant.suspended ? `${t.suspended} · ${line}` : line;
  }
</script>

{#if grants.length > 0}
  <fieldset>
    <legend class="label">{legend ?? t.keep}</legend>
    {#if hint}<p>{hint}</p>{/if}
    {#if grants.length > 2}
      <label class="check">
        <input
          type="checkbox"
          data-testid="{testid}-all"
          bind:checked={
            () => chosen.length === grants.length, (all) => (chosen = all ? grants.map(({ id }) => id) : [])
          }
        />
        {t.all}
      </label>
    {/if}
    <div>
      {#each grants as grant (grant.id)}
        <label class="check">
          <input type="checkbox" value={grant.id} data-testid={testid} data-kind={grant.kind} bind:group={chosen} />
          <span>{titleOf(grant)}<small>{describe(grant)}</small></span>
        </label>
      {/each}
    </div>
  </fieldset>
{/if}

<style>
  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  div {
    display: grid;
    gap: 6px;
    max-height: 40vh;
    margin-top: 6px;
    overflow-y: auto;
  }
  p,
  small {
    display: block;
    font-size: 0.875rem;
    font-weight: 400;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
</style>
