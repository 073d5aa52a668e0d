const PAIR_DIGITS = 6;

/** Whether a verification code is that of a room or group call, and not of a 1:1 call. */
export const isGroupCode = (code: string): boolean => code.length > PAIR_DIGITS;
