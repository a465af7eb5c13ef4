namespace Holdfast.DisasterRecovery;

internal static class ScenarioErrors
{
    public static HoldfastException InvalidOption(string option, string message) =>
        new(ErrorKind.Invalid, "recover.option", $"{option}: {message}", "Nothing was changed.");
}
