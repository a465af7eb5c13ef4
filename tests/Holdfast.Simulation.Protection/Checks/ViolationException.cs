namespace Holdfast.Simulation.Protection.Checks;

internal sealed class ViolationException(Invariant invariant, string message) : Exception(message)
{
    public Invariant Invariant => invariant;
}
