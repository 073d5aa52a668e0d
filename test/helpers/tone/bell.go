package tone

// BellOvertone is a partial of the built-in bell that is far from the tests' tones.
const BellOvertone = 2.76 * 740
