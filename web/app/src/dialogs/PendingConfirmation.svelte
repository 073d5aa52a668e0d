<script lang="ts">
  import { untrack } from "svelte";
  import { useNavigation, usePage } from "../state/context";
  import Confirm from "./Confirm.svelte";

  /** Displays the page's pending confirmation. */
  const { confirmation } = usePage();
  const navigation = useNavigation();

  // Cancel it when the user enters another room or a call.
  $effect(() => {
    void navigation.place;
    untrack(() => confirmation.answer("cancel"));
  });
</script>

{#each confirmation.question ? [confirmation.question] : [] as question (question)}
  <Confirm
    {...question}
    onyes={() => confirmation.answer("yes")}
    onalternative={() => confirmation.answer("alternative")}
    onclose={() => confirmation.withdraw(question)}
  />
{/each}
