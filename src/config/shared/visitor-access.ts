// The choices for what visitors may do and see, shared by the node and the dashboard. A visitor is
// anyone on the office network who hasn't signed in.

/**
 * The values of the setting `access.visitors`, starting with the default. With "use", visitors can
 * also adjust targets and register their own phone.
 */
export const VISITOR_ROLES = ["use", "view", "none"] as const;

/** The values of the setting `access.people_and_hosts`, starting with the default. */
export const PEOPLE_VISIBILITIES = ["shown", "hidden"] as const;
