namespace Holdfast.Volumes.Tests.Support;

public enum Fault
{
    Disconnect,
    Move,
    Crash,
    PowerCut,
}
