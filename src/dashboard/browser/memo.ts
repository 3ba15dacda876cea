// A minimal version of React's `memo` for Preact.

import { Component, type ComponentType, h } from "preact";

/** Wraps a component so that it only re-renders when a prop changes. Children aren't passed on. */
export function memo<P extends object>(inner: ComponentType<P>): ComponentType<P> {
  return class extends Component<P> {
    override shouldComponentUpdate(next: P): boolean {
      const current: Partial<P> = this.props;
      const keys = Object.keys(next) as (keyof P)[];
      return keys.some((key) => current[key] !== next[key]);
    }

    override render() {
      const { children: _, ...props } = this.props;
      return h(inner as ComponentType<object>, props);
    }
  };
}
