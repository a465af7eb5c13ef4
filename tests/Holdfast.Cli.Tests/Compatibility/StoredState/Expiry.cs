namespace Holdfast.Cli.Tests.Compatibility.StoredState;

internal static class Expiry
{
    /// <exception cref="SafetyViolationException">There is such a point.</exception>
    public static void RequireNone(string description, IEnumerable<string> expired)
    {
        if (string.Join('\n', expired) is { Length: > 0 } lines)
            throw new SafetyViolationException($"The prune jobs expired restore points {description}:\n{lines}");
    }
}
