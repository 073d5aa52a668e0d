import { plural } from "./plural";

/** The results of `hubbub doctor`, and the warnings of the overview. Text between backticks is a command. */
export const health = {
  title: "Health check",
  about: "Checks the configuration, the database, uploaded files and backups. It changes nothing.",
  run: "Run check",
  running: "Checking…",
  failed: "The check couldn’t be started. Try again.",
  checked: (when: string) => `Last checked ${when}.`,
  verdict: { ok: "No problems found.", warning: "Some things need attention.", error: "Problems were found." },
  state: { ok: "OK", skipped: "Skipped", warning: "Warning", error: "Problem" },
  check: {
    configuration: "Configuration",
    database: "Database",
    search: "Search index",
    uploads: "Files and recordings",
    backups: "Backups",
    disk: "Disk space",
    restore: "Pending restore",
    speech: "Speech-to-text",
  },
  details: "Details",
  more: (n: number) => `${n} more not shown`,
  finding: {
    check_failed: () => "The check couldn’t be completed. Fix the cause in the details, then run it again.",
    config_invalid: () => "The server wouldn’t start with its configuration. Correct it before the next restart.",
    config_doubtful: () => "Some settings are probably not what was meant. Review them.",
    database_missing: () => "There is no database. If data was lost, run `hubbub restore`.",
    database_unavailable: () => "The database can’t be opened. Fix the cause in the details.",
    database_unwritable: () => "The server can’t write to the database. Its log says why. Don’t restart it yet.",
    database_damaged: () => "The database is damaged. Stop the server, keep a copy, and run `hubbub restore`.",
    database_incomplete: () =>
      "Tables or indexes are missing from the database. Stop the server, keep a copy, and run `hubbub restore`.",
    database_encoding: () =>
      "The database doesn’t use UTF-8, so pg_dump garbles its text. Run `hubbub backup`, and restore it into a UTF8 database.",
    search_outdated: (n: number) =>
      `The search index is wrong for ${plural(n, "message", "messages")}. Run \`hubbub doctor --repair\` on the server.`,
    search_damaged: () => "The search index is damaged. Stop the server and run `hubbub doctor --repair`.",
    uploads_damaged: (n: number) =>
      `${plural(n, "file is", "files are")} missing or damaged. Run \`hubbub doctor --repair\` on the server to restore from a backup.`,
    uploads_lost: (n: number) =>
      `${plural(n, "file is", "files are")} missing or damaged, and no scheduled backup has a copy. Check that the disk is mounted. \`hubbub doctor\` names the messages.`,
    uploads_orphaned: (n: number) =>
      `${plural(n, "stored file is", "stored files are")} not in the database. This is normal after restoring an older backup. Delete what no newer database needs.`,
    uploads_unclaimed: (n: number) =>
      `${plural(n, "stored file is", "stored files are")} not in the database, which may have been lost. Keep the files, and run \`hubbub restore\`.`,
    backups_foreign: (n: number) =>
      `${plural(n, "backup has", "backups have")} other data than this server. If it has lost its data, run \`hubbub restore\`. Otherwise, move them elsewhere.`,
    speech_failed: () =>
      "The speech-to-text service transcribes nothing. Check that it runs, its key, and `--transcribe-model`.",
    backup_failed: () => "The last backup, or the deletion of old ones, failed. Fix the cause in the details.",
    backups_absent: () =>
      "The folder for backups doesn’t exist. Check that its disk is mounted, and restart the server.",
    backups_off: () => "No backups are scheduled. Set `backups` to a folder on another disk, or to a bucket.",
    backups_none: () => "There is no backup yet. If none appears within minutes, the server’s log says why.",
    backup_damaged: () =>
      "The newest backup couldn’t be verified. Check its storage, and make a new one with `hubbub backup`.",
    backup_incomplete: (n: number) =>
      `The newest backup lacks ${plural(n, "file", "files")}. The next backup copies those that are intact on the server.`,
    backup_future: () =>
      "A backup is dated in the future. Check the server’s clock. If it is right, delete that backup.",
    backup_overdue: () => "A backup is overdue. The server’s log says why.",
    disk_full: () => "A disk is full or has less than 1 GiB free, so uploads or backups fail. Free some space.",
    disk_low: () => "A disk has less than 2 GiB free. Free some space or enlarge it.",
    files_foreign: () =>
      "Some of the server’s files belong to root. Give them to the data folder’s owner with `chown`.",
    restore_pending: () =>
      "The next start replaces the database with a backup. Restart the server, or run `hubbub restore --cancel`.",
  },
  overview: {
    diskFull: "The disk is full. Nothing can be saved.",
    buffered: (n: number) =>
      `${plural(n, "message is", "messages are")} waiting to be saved. Don’t restart the server.`,
    redisDown: "Redis is unreachable. Voice and chat continue.",
    s3Down: "S3 is unreachable. Files can’t be uploaded or opened.",
    webSockets: (n: number, all: number) =>
      `${n} of ${plural(all, "voice connection", "voice connections")} use HTTPS instead of WebRTC, and have no video.`,
    openPorts: (ports: string) =>
      `Nobody has reached the media ports from the internet. For video, open UDP and TCP ${ports} in the firewall, and forward them in the router. Behind a tunnel or proxy, also set --media-ip to the server’s own public address or host name.`,
    portsOpen: (ports: string) =>
      `Other users reach the server. Check that all media ports (${ports}) are open and forwarded. If they are, these users’ networks block them.`,
    split: "The nodes use different databases or buckets, so users see different data. Compare their settings.",
    dataId: (id: string) => `data ID ${id}`,
    clocksDiffer: "The nodes’ clocks differ. Synchronize them, for example with NTP.",
    clockSkew: (seconds: number) => `clock ${Math.abs(seconds)} s ${seconds > 0 ? "ahead" : "behind"}`,
    restore: "Pending restore",
    expires: (when: string) => `Expires ${when}`,
    next: (when: string) => `Next backup: ${when}`,
    missing: (n: number) => `It lacks ${plural(n, "file", "files")}. Run the health check.`,
    damaged: (n: number) =>
      `${plural(n, "file is", "files are")} damaged on the server. Run \`hubbub doctor --repair\` to restore from the backup.`,
  },
};
