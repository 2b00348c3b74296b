/** The part of Alpine's API that we use. Its CSP build comes without types. */

declare module "@alpinejs/csp" {
  interface Attribute {
    readonly name: string;
    readonly value: string;
  }

  interface Utilities {
    readonly effect: (run: () => void) => void;
    readonly cleanup: (run: () => void) => void;
    readonly evaluateLater: (expression: string) => (receive: (value: unknown) => void) => void;
  }

  export type Directive = (
    element: HTMLElement,
    written: { readonly expression: string },
    utilities: Utilities,
  ) => void;

  export const Alpine: {
    directive: (name: string, directive: Directive) => unknown;
    addRootSelector(selector: () => string): void;
    addScopeToNode(element: Element, scope: object): void;
    interceptInit(inspect: (element: Element) => void): void;
    magic(name: string, make: (element: Element) => unknown): void;
    mapAttributes(map: (attribute: Attribute) => Attribute): void;
    reactive<T extends object>(value: T): T;
    setErrorHandler(handle: (error: unknown, element: Element, expression?: unknown) => void): void;
    start(): void;
  };
}
