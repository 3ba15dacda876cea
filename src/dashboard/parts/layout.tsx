// The parts that every view is made of. docs/internals/dashboard.md explains when to use which.

import type { ComponentChildren } from "preact";
import { useTexts } from "../texts/locale.ts";
import { PageHelpLink } from "./help-link.tsx";
import { Icon, type IconName } from "./icon.tsx";

/** The meaning of a colour. "warm" and "cold" are only for values outside the comfort range. */
export type Tone = "good" | "neutral" | "booked" | "in-use" | "warning" | "bad" | "warm" | "cold";

interface PageTitleProps {
  readonly title: string;
  /** The id of the heading, for `aria-labelledby`. */
  readonly id?: string;
  /** The view that this one belongs to. */
  readonly parent?: { readonly title: string; readonly href: string };
  /** A short status or summary beside the title. */
  readonly summary?: ComponentChildren;
  /** At most one primary button, and a `Menu` for the other actions. */
  readonly children?: ComponentChildren;
}

/** The first row of a view, with its help link. */
export function PageTitle({ title, id, parent, summary, children }: PageTitleProps) {
  return (
    <div class="page-title">
      <div class="page-name">
        {parent && (
          <a class="page-parent" href={parent.href}>
            {parent.title}
          </a>
        )}
        <h2 id={id}>{title}</h2>
        <PageHelpLink />
        {summary && <div class="page-summary">{summary}</div>}
      </div>
      {children && <div class="control-row page-actions">{children}</div>}
    </div>
  );
}

export interface Count {
  readonly title: string;
  readonly icon: IconName;
  readonly count: number;
  /** The link to the rows that are counted. */
  readonly href: string;
  /** Whether the table is currently filtered to these rows. */
  readonly isCurrent?: boolean;
  readonly tone?: Tone | undefined;
}

/** A row of numbers above a table. Each one is a link that filters the table. */
export function Counts({ counts }: { readonly counts: readonly Count[] }) {
  return (
    <div class="counts" data-count={counts.length}>
      {counts.map(({ title, icon, count, href, isCurrent, tone }) => (
        <a key={title} class="surface tile" href={href} aria-current={isCurrent || undefined}>
          <span class="tile-title">
            <Icon name={icon} /> {title}
          </span>{" "}
          <b class={tone && `tone-${tone}`}>{count}</b>
        </a>
      ))}
    </div>
  );
}

/** A state in words, with a coloured dot before it. */
export function Status({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return <span class={`status status-${tone}`}>{children}</span>;
}

export type FactList = readonly (readonly [name: string, value: ComponentChildren])[];

/** Lists labelled values, leaving out the empty ones. By default, the list is a panel. */
export function Facts({ facts, class: look = "panel" }: { facts: FactList; class?: string }) {
  return (
    <dl class={`${look} facts`}>
      {facts
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}

interface EmptyStateProps {
  readonly icon: IconName;
  readonly title: string;
  /** The next step, such as a sentence with a link or a button. */
  readonly children?: ComponentChildren;
}

/** A placeholder for a list or a chart that has nothing to show. */
export function EmptyState({ icon, title, children }: EmptyStateProps) {
  return (
    <div class="empty">
      <Icon name={icon} />
      <b>{title}</b>
      {children && <div>{children}</div>}
    </div>
  );
}

/**
 * A placeholder for loading content. It fades in after a delay, so that quick loads don't flash.
 */
export function Loading({ text }: { readonly text?: string }) {
  const t = useTexts("common");
  return <p class="loading">{text ?? t("loading")}</p>;
}
