namespace Holdfast;

/// <summary>Parses true/false, yes/no, on/off and 1/0, in any case.</summary>
public static class Booleans
{
    /// <summary>Returns null for any other text.</summary>
    public static bool? Parse(string? text) =>
        text?.Trim().ToLowerInvariant() switch
        {
            "true" or "yes" or "on" or "1" => true,
            "false" or "no" or "off" or "0" => false,
            _ => null,
        };
}
