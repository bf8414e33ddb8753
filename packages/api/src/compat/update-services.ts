/** Keeps the import path `@holdfast/api/update-services` of 0.1.0 working. New code imports the modules below. */
export type {
  RolloutView,
  UpdateCheckView,
  UpdateEventView,
  UpdateFindingView,
  UpdateStatusView,
  UpdatesApi as UpdatesService,
} from '../contract/updates.ts'
