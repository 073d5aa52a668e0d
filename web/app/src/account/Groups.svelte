<script lang="ts">
  import type { UserGroup } from "@hubbub/client";
  import { onMount } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import GroupEditor from "./GroupEditor.svelte";

  /** The server's named groups, for moderators. */
  const { language } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.groups);
  const attempt = new FormRequest(() => language.t.account.problem);
  let groups = $state.raw<readonly UserGroup[]>([]);
  let name = $state("");
  /** The ID of the group being edited. */
  let open = $state("");

  const read = async () => void (groups = await connection.client!.groups.list());
  onMount(() => attempt.run(read));

  function create(event: SubmitEvent) {
    event.preventDefault();
    void attempt.run(
      async () => {
        open = (await connection.client!.groups.make(name)).id;
        name = "";
        await read();
      },
      { conflict: t.nameTaken },
    );
  }
</script>

<p>{t.hint}</p>
<form onsubmit={create}>
  <input
    class="input"
    aria-label={t.name}
    placeholder={t.placeholder}
    maxlength="64"
    autocomplete="off"
    data-testid="group-name"
    bind:value={name}
  />
  <button type="submit" class="button primary" data-testid="make-group" disabled={attempt.busy || name.trim() === ""}>
    {t.create}
  </button>
</form>
<FormError text={attempt.problem} />
<ul>
  {#each groups as group (group.id)}
    <Row title={group.name} line={t.count(group.members)} data-testid="group" data-name={group.name}>
      {#snippet tools()}
        <button
          type="button"
          class="button"
          aria-label={t.editName(group.name)}
          aria-expanded={open === group.id}
          onclick={() => (open = open === group.id ? "" : group.id)}
        >
          {t.edit}
        </button>
      {/snippet}
      {#if open === group.id}<GroupEditor {group} onchanged={read} />{/if}
    </Row>
  {/each}
</ul>

<style>
  p {
    color: var(--ink-soft);
  }
  form {
    display: flex;
    gap: 8px;
    margin: 12px 0;
  }
  form button {
    flex: none;
  }
</style>
