<script lang="ts" module>
  import type { LastingRoom } from "@hubbub/client";

  export type RoomPolicy = {
    -readonly [
      K in "topic" | "enter" | "speak" | "keep" | "limit" | "quality" | "asides" | "sounds" | "record"
    ]: LastingRoom[K];
  } & {
    idle: number;
    idleRoom: string;
    category: string;
    textOnly: boolean;
    announcement: boolean;
    slowMode: number;
    excludeModerators: boolean;
  };
  /** A section of a room's settings. */
  export type RoomPart = "settings" | "access" | "voice";

  export const defaultPolicy: RoomPolicy = {
    topic: "",
    enter: "members",
    speak: "all",
    keep: -1,
    limit: 0,
    quality: 0,
    asides: "hidden",
    sounds: "all",
    record: "hosts",
    idle: 0,
    idleRoom: "",
    category: "",
    textOnly: false,
    announcement: false,
    slowMode: 0,
    excludeModerators: false,
  };
</script>

<script lang="ts">
  import { useConnection, useHome, usePage } from "../state/context";
  import Choices from "../ui/Choices.svelte";
  import Field from "../ui/Field.svelte";
  import Segments from "../ui/Segments.svelte";
  import { accessWords } from "../i18n/access-words";
  import { dataWords } from "../i18n/data-words";
  import { shortensRetention } from "./retention";
  import { describeRetention } from "./changes";
  import IdleFields from "./IdleFields.svelte";
  import QualityField from "./QualityField.svelte";
  import SlowModeField from "./SlowModeField.svelte";

  interface Props {
    terms: RoomPolicy;
    /** The room's name, if it exists. */
    name?: string;
    /** `new` has all sections, with the advanced settings collapsed. */
    part: RoomPart | "new";
    disabled?: boolean;
  }
  /** A room's topic and permissions. */
  let { terms = $bindable(), name, part, disabled = false }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.house.room);
  const id = $props.id();

  const connection = useConnection();
  const home = useHome();
  const words = $derived(language.t.organize);
  const categories = $derived(new Set([...home.rooms.values()].flatMap(({ lasting }) => lasting?.category || [])));
  /** While the server admits only invited guests, "link" adds nobody, but would open the room once that changes. */
  const closed = $derived(connection.home?.guests === false);
  // svelte-ignore state_referenced_locally -- initial value
  const initial = terms.enter;
  const offered = $derived(
    (["link", "members", "invited"] as const).filter(
      (value) => !closed || value !== "link" || value === initial || value === terms.enter,
    ),
  );
  const enters = $derived(
    offered.map((value) => ({
      value,
      ...t.enters[closed && value === "link" ? "here" : value],
      ...(value === "invited" && terms.excludeModerators && { hint: accessWords(language.locale).withoutModerators }),
    })),
  );
  const retentionPresets = [-1, 365, 30, 7, 0];
  /** A room can only shorten the server's period. */
  const serverDays = $derived(connection.home?.retentionDays ?? -1);
  const isCapped = (keep: number) => serverDays > 0 && !shortensRetention(serverDays, keep);
  const days = $derived.by(() => {
    const all = retentionPresets.includes(terms.keep) ? retentionPresets : [terms.keep, ...retentionPresets];
    const longest = isCapped(terms.keep) ? terms.keep : -1;
    return all.filter((keep) => keep === longest || !isCapped(keep));
  });
  function describe(keep: number): string {
    const { retention } = dataWords(language.locale);
    return isCapped(keep) ? retention.serverLimit(retention.period(serverDays)) : describeRetention(keep, t);
  }
</script>

{#snippet basics()}
  <fieldset {disabled}>
    <Segments
      legend={words.type}
      testid="room-type"
      choices={[
        { value: "voice", label: words.voice, icon: "speaker" },
        { value: "text", label: words.textOnly, icon: "hash" },
      ]}
      bind:value={() => (terms.textOnly ? "text" : "voice"), (type) => (terms.textOnly = type === "text")}
    />
  </fieldset>
  <div class="pair">
    {#if connection.may("arrange_rooms")}
      <Field
        label={words.category}
        testid="room-category"
        list="{id}-categories"
        bind:value={terms.category}
        placeholder={words.noCategory}
        maxlength={64}
        autocomplete="off"
        {disabled}
      />
    {:else if categories.size > 0}
      <div class="field">
        <label for="{id}-category">{words.category}</label>
        <select id="{id}-category" class="input" data-testid="room-category" bind:value={terms.category} {disabled}>
          <option value="">{words.noCategory}</option>
          {#each categories as value (value)}<option {value}>{value}</option>{/each}
        </select>
      </div>
    {/if}
    <Field
      label={t.topic}
      testid="room-topic"
      bind:value={terms.topic}
      placeholder={t.topicPlaceholder}
      maxlength={200}
      autocomplete="off"
      {disabled}
    />
  </div>
  <datalist id="{id}-categories">
    {#each categories as value (value)}<option {value}></option>{/each}
  </datalist>
{/snippet}

{#snippet messages()}
  <div class="field">
    <label for="{id}-keep">{t.keep}</label>
    <select id="{id}-keep" class="input" data-testid="room-keep" bind:value={terms.keep} {disabled}>
      {#each days as value (value)}<option {value}>{describe(value)}</option>{/each}
    </select>
  </div>
  <SlowModeField bind:seconds={terms.slowMode} {disabled} />
{/snippet}

{#snippet entry()}
  <Choices legend={t.enter} testid="room-enter" bind:value={terms.enter} choices={enters} {disabled} />
  {#if terms.enter === "invited"}
    {@const { exclude, excludeHint } = accessWords(language.locale)}
    <div class="field">
      <label class="check">
        <input
          type="checkbox"
          data-testid="room-exclude"
          aria-describedby="{id}-exclude"
          bind:checked={terms.excludeModerators}
          {disabled}
        />
        {exclude}
      </label>
      {#if terms.excludeModerators}<p id="{id}-exclude">{excludeHint}</p>{/if}
    </div>
  {/if}
{/snippet}

{#snippet rights()}
  {#if !terms.textOnly}
    <div class="field">
      <label for="{id}-speak">{t.speak}</label>
      <select
        id="{id}-speak"
        class="input"
        data-testid="room-speak"
        bind:value={terms.speak}
        {disabled}
        aria-describedby="{id}-speak-hint"
      >
        {#each ["all", "members", "hosts"] as const as value (value)}<option {value}>{t.speaks[value]}</option>{/each}
      </select>
      {#if terms.speak !== "all"}<p id="{id}-speak-hint">{accessWords(language.locale).speakHint}</p>{/if}
    </div>
    <div class="field">
      <label for="{id}-limit">{t.limit}</label>
      <input
        id="{id}-limit"
        class="input"
        type="number"
        min="1"
        step="1"
        inputmode="numeric"
        placeholder={t.noLimit}
        data-testid="room-limit"
        bind:value={() => terms.limit || null, (most: number | null) => (terms.limit = most ?? 0)}
        {disabled}
      />
    </div>
  {/if}
  <label class="check">
    <input type="checkbox" data-testid="room-announcement" bind:checked={terms.announcement} {disabled} />
    {words.announcement}
  </label>
{/snippet}

{#snippet voice()}
  <QualityField testid="room-quality" bind:quality={terms.quality} {disabled} />
  <IdleFields bind:terms {name} {disabled} />
  <div class="field">
    <label for="{id}-asides">{t.whispering}</label>
    <select id="{id}-asides" class="input" data-testid="room-asides" bind:value={terms.asides} {disabled}>
      {#each ["hidden", "shown", "off"] as const as value (value)}<option {value}>{t.asides[value]}</option>{/each}
    </select>
  </div>
  <div class="field">
    <label for="{id}-sounds">{t.sounds}</label>
    <select id="{id}-sounds" class="input" data-testid="room-sounds" bind:value={terms.sounds} {disabled}>
      {#each ["all", "members", "hosts", "off"] as const as value (value)}<option {value}>
          {t.mayPlay[value]}
        </option>{/each}
    </select>
  </div>
  {#if connection.home?.files?.recording}
    <div class="field">
      <label for="{id}-record">{t.record}</label>
      <select id="{id}-record" class="input" data-testid="room-record" bind:value={terms.record} {disabled}>
        {#each ["hosts", "members", "all"] as const as value (value)}<option {value}>
            {t.mayRecord[value]}
          </option>{/each}
      </select>
    </div>
  {/if}
{/snippet}

{#if part === "new"}
  {@render basics()}
  {@render entry()}
  <details>
    <summary>{t.more}</summary>
    <div class="others">
      {@render messages()}{@render rights()}{#if !terms.textOnly}{@render voice()}{/if}
    </div>
  </details>
{:else if part === "settings"}{@render basics()}{@render messages()}
{:else if part === "access"}{@render entry()}{@render rights()}
{:else}{@render voice()}{/if}

<style>
  .others {
    display: grid;
    gap: 16px;
    padding-top: 12px;
  }
  summary {
    min-height: 32px;
    font-weight: 600;
    color: var(--ink-soft);
    cursor: pointer;
  }
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(160px, 1fr));
    align-items: end;
    gap: 16px 12px;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
