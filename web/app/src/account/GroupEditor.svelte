<script lang="ts">
  import type { GroupChange, GroupMember, UserGroup } from "@hubbub/client";
  import { onMount } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import { useConfirm } from "../state/use-confirm";
  import Avatar from "../ui/Avatar.svelte";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { guardUnsaved } from "../state/unsaved.svelte";
  import Icon from "../ui/Icon.svelte";
  import PersonName from "../ui/PersonName.svelte";
  import PersonPicker from "../ui/PersonPicker.svelte";
  import SwitchField from "../ui/SwitchField.svelte";

  /** A group's members and settings. */
  let { group, onchanged }: { group: UserGroup; onchanged: () => Promise<void> } = $props();
  const { language } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(language.t.groups);
  const attempt = new FormRequest(() => language.t.account.problem);

  const saved = $derived({
    name: group.name,
    oidc: group.oidc ?? "",
    restrictMentions: group.restrictMentions ?? false,
  });
  // svelte-ignore state_referenced_locally -- initial value
  const settings = $state({ ...saved });
  const edited = $derived(JSON.stringify(settings) !== JSON.stringify(saved));
  guardUnsaved({
    get changed() {
      return edited;
    },
    get saving() {
      return attempt.busy;
    },
  });
  let members = $state.raw<readonly GroupMember[]>([]);

  const read = async () => void (members = await connection.client!.groups.members(group.id));
  onMount(() => attempt.run(read));

  const change = (what: GroupChange) =>
    attempt.run(
      async () => {
        await connection.client!.groups.change(group.id, what);
        await Promise.all([read(), onchanged()]);
      },
      { conflict: t.nameTaken },
    );

  async function remove() {
    if (!(await confirm({ title: t.removeTitle(group.name), text: t.removeText, yes: t.remove }))) return;
    await attempt.run(() => connection.client!.groups.remove(group.id).then(onchanged));
  }
</script>

<div class="editor">
  <PersonPicker
    label={t.addMember}
    placeholder={language.t.house.room.addHint}
    testid="group-add"
    matchTestid="group-add-person"
    excluded={members.map(({ user }) => user.id)}
    onpick={({ id }) => change({ add: [id] })}
  />
  <ul>
    {#each members as { user, oidc } (user.id)}
      <li class="member" data-testid="group-member">
        <Avatar person={user} size="30px" /> <span class="cut"><PersonName person={user} /></span>
        {#if oidc}<small>{t.fromProvider}</small>
        {:else}<button
            type="button"
            class="icon-button"
            title={t.removeMember(people.label(user))}
            aria-label={t.removeMember(people.label(user))}
            onclick={() => change({ remove: [user.id] })}
          >
            <Icon name="close" size={18} />
          </button>{/if}
      </li>
    {/each}
  </ul>
  <form onsubmit={(event) => (event.preventDefault(), change({ ...settings }))}>
    <Field label={t.name} testid="group-rename" maxlength={64} autocomplete="off" bind:value={settings.name} />
    {#if connection.home?.provider || group.oidc}<Field
        label={t.oidc}
        hint={t.oidcHint}
        testid="group-oidc"
        autocomplete="off"
        bind:value={settings.oidc}
      />{/if}
    <SwitchField
      label={t.restrictMentions}
      hint={t.restrictMentionsHint}
      testid="group-restrict-mentions"
      bind:checked={settings.restrictMentions}
    />
    <FormError text={attempt.problem} />
    <div class="actions">
      <button type="submit" class="button" disabled={!edited || attempt.busy}>{t.save}</button>
      <button type="button" class="button quiet" data-testid="remove-group" onclick={remove}>
        <Icon name="bin" size={18} />
        {t.remove}
      </button>
    </div>
  </form>
</div>

<style>
  .editor,
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
  }
  .editor {
    padding: 4px 0 14px;
  }
  .member {
    display: flex;
    align-items: center;
    gap: 12px;
    min-height: 44px;
    padding-left: 10px;
  }
  .cut {
    flex: 1;
  }
  small {
    color: var(--ink-soft);
  }
  .actions {
    display: flex;
    justify-content: space-between;
  }
</style>
