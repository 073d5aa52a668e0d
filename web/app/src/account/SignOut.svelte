<script lang="ts">
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useNavigation, usePage, useRooms } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import FormError from "../ui/FormError.svelte";
  import { signOut } from "./auth";

  /** Signs this device out. */
  const { language, toasts } = usePage();
  const parts = { connection: useConnection(), navigation: useNavigation(), rooms: useRooms() };
  const t = $derived(language.t.account);
  const attempt = new FormRequest(() => t.problem);

  async function onclick() {
    if (!(await parts.rooms.confirmLeaving())) return;
    if (await attempt.run(() => signOut(parts))) toasts.show(t.own.signedOut);
  }
</script>

<button type="button" class="button" data-testid="sign-out" disabled={attempt.busy} {onclick}>
  <Icon name="leave" size={18} />
  {t.signOut}
</button>
<FormError text={attempt.problem} />
