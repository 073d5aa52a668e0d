<script lang="ts">
  import { useConnection, usePage } from "../state/context";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";
  import QualityBars from "../ui/QualityBars.svelte";
  import { causesOf } from "./diagnosis";
  import { percent } from "./format";
  import { Poll } from "./poll.svelte";
  import PersonName from "../ui/PersonName.svelte";

  /** Rooms with participants, the worst connections first. */
  const { language, titles } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.admin.rooms);
  let search = $state("");
  let query = $state("");
  const live = new Poll(() => connection.client?.admin?.liveRooms(query), 3_000);

  $effect(() => {
    const text = search.trim();
    const timer = setTimeout(() => (query = text), 300);
    return () => clearTimeout(timer);
  });

  /** The search field appears when there are more rooms than fit on a screen, and then stays. */
  let searchable = $state(false);
  $effect(() => {
    if ((live.value?.total ?? 0) > 5) searchable = true;
  });
</script>

<div class="rooms">
  {#if searchable}<Field label={t.search} testid="live-search" bind:value={search} autocomplete="off" />{/if}
  <FormError text={live.failed ? language.t.admin.outdated : ""} />
  {#if live.value}
    {#each live.value.rooms as room (room.name)}
      <table data-testid="live-room" data-name={room.name}>
        <caption>
          <h3>{titles.of(room.name)}</h3>
          <span>{t.participants(room.participants)}</span>
          {#if room.recording}<span class="badge">{t.recording}</span>{/if}
        </caption>
        <thead>
          <tr>
            <th scope="col">{t.participant}</th>
            <th scope="col">{t.transport}</th>
            <th scope="col">{t.ping}</th>
            <th scope="col">{t.lossUp}</th>
            <th scope="col">{t.lossDown}</th>
          </tr>
        </thead>
        <tbody>
          {#each room.people as person (person.user.id)}
            {@const causes = causesOf(person)}
            <tr
              data-testid="live-participant"
              data-name={person.user.name}
              data-quality={person.quality}
              data-transport={person.transport}
            >
              <th scope="row">
                <span class="who">
                  <QualityBars quality={person.quality === "none" ? "unknown" : person.quality} />
                  <span><PersonName person={person.user} /></span>
                  {#if person.muted}<Icon name="microphone-off" size={16} /><span class="unseen">{t.muted}</span>{/if}
                </span>
              </th>
              {#if person.quality === "none"}
                <td colspan="4">{t.noMedia}</td>
              {:else}
                <td>{person.transport === "websocket" ? "WebSocket" : (person.transport?.toUpperCase() ?? "–")}</td>
                <td class:bad={causes.includes("delay")}>
                  {person.roundTrip ? `${Math.max(1, Math.round(person.roundTrip))} ms` : "–"}
                </td>
                <td class:bad={causes.includes("upload")}>{percent(person.lossUp, language.formats)}</td>
                <td class:bad={causes.includes("download")}>{percent(person.lossDown, language.formats)}</td>
              {/if}
            </tr>
            {#if causes.length > 0}
              <tr class="why" data-testid="live-cause">
                <td colspan="5">
                  {causes.map((cause) => t.cause[cause]).join(" ")}
                  {#if person.transport && person.transport !== "udp"}{t.noUdp}{/if}
                </td>
              </tr>
            {/if}
          {/each}
          {#if room.participants > room.people.length}<tr>
              <td colspan="5">{t.more(room.participants - room.people.length)}</td>
            </tr>{/if}
        </tbody>
      </table>
    {:else}
      <p data-testid="no-live-rooms">{query ? t.noMatch : t.none}</p>
    {/each}
    {#if live.value.total > live.value.rooms.length}<p>{t.largest(live.value.rooms.length, live.value.total)}</p>{/if}
  {/if}
</div>

<style>
  .rooms {
    display: grid;
    gap: 20px;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    table-layout: fixed;
    font-size: 0.875rem;
    font-variant-numeric: tabular-nums;
  }
  caption {
    padding-bottom: 4px;
    text-align: start;
    overflow-wrap: anywhere;
  }
  h3 {
    display: inline;
    margin-inline-end: 6px;
    font-size: 1.125rem;
  }
  th,
  td {
    padding: 8px 0 8px 4px;
    text-align: end;
  }
  tr > :first-child {
    padding-inline-start: 0;
    text-align: start;
  }
  thead th {
    font-size: 0.75rem;
    font-weight: 400;
    vertical-align: bottom;
  }
  thead th:first-child {
    width: 33%;
  }
  tbody tr:not(.why) {
    border-top: 1px solid var(--line);
  }
  caption > span:not(.badge),
  thead,
  td,
  p {
    color: var(--ink-soft);
  }
  .who {
    display: flex;
    align-items: center;
    gap: 6px;
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .who :global(svg) {
    flex: none;
  }
  .bad {
    color: var(--alarm);
    font-weight: 700;
  }
  .why td {
    padding-top: 0;
    color: var(--ink);
  }
</style>
