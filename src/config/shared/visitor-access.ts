// The choices for what visitors may do and see, shared by the node and the dashboard.

/** The values of the setting `access.visitors`, starting with the default. */
export const VISITOR_ROLES = ["use", "view", "none"] as const;

/** The values of the setting `access.people_and_hosts`, starting with the default. */
export const PEOPLE_VISIBILITIES = ["shown", "hidden"] as const;
