export { BackupError } from "../backups/requests";
export { openBackup, openSetAside, listSetAside, readSetAsideRequests } from "../backups/page";
export type { Backup, OpenOptions, OpenProgress, SetAside, SetAsideRequest } from "../backups/page";
