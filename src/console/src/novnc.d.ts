// The part of noVNC's API that the console uses. The published types are for the module layout before 1.7.
declare module '@novnc/novnc' {
  export default class RFB extends EventTarget {
    constructor(target: HTMLElement, url: string, options: { wsProtocols: string[] });
    scaleViewport: boolean;
    background: string;
    disconnect(): void;
    sendCtrlAltDel(): void;
  }
}
