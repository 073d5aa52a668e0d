// No preprocessor: the styles are plain CSS, and Svelte removes type annotations itself.
export default { compilerOptions: { runes: true } };
