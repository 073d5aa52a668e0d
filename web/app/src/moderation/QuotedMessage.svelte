<script lang="ts">
  /** A reported message as plain text, so that none of its links can be followed by accident. */
  let { text }: { text: string } = $props();
</script>

<blockquote dir="auto">{text}</blockquote>

<style>
  blockquote {
    margin: 0;
    padding: 8px 12px;
    border-left: 3px solid var(--line-strong);
    border-radius: 4px 10px 10px 4px;
    background: var(--paper-deep);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
