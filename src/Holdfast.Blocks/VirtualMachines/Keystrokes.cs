namespace Holdfast.Blocks.VirtualMachines;

/// <summary>Translates text and key combinations to qemu's key codes, for the US keyboard layout.</summary>
public static class Keystrokes
{
    public const int MaxCharacters = 1024;
    public const int MaxCombinations = 64;

    private const int MaxKeysHeld = 5;
    private const string Plain = "`1234567890-=[]\\;',./ \n\t";
    private const string Shifted = "~!@#$%^&*()_+{}|:\"<>?";

    /// <summary>The keys that type <see cref="Plain"/> and <see cref="Shifted"/>, in the same order.</summary>
    private static readonly string[] SymbolKeys = (
        "grave_accent 1 2 3 4 5 6 7 8 9 0 minus equal bracket_left bracket_right backslash semicolon apostrophe "
        + "comma dot slash spc ret tab"
    ).Split(' ');

    private static readonly string[] OtherKeys = (
        "ctrl ctrl_r alt alt_r shift shift_r meta_l meta_r menu esc backspace delete insert home end pgup pgdn "
        + "up down left right caps_lock num_lock print sysrq pause f1 f2 f3 f4 f5 f6 f7 f8 f9 f10 f11 f12"
    ).Split(' ');

    /// <summary>Returns the keys to hold together for each stroke: first the text, then the combinations.</summary>
    /// <exception cref="HoldfastException"><c>vm.bad-keys</c>.</exception>
    public static IReadOnlyList<string[]> Parse(string text, IReadOnlyList<string> combinations) =>
        text.Length > MaxCharacters || combinations.Count > MaxCombinations
            ? throw Invalid(
                $"At most {MaxCharacters} characters and {MaxCombinations} key combinations can be sent at once.",
                "Send them in parts."
            )
            : [.. text.Select(ParseCharacter), .. combinations.Select(ParseCombination)];

    // The text may be a password, so an error gives only the position.
    private static string[] ParseCharacter(char character, int position) =>
        char.IsAsciiLetterLower(character) ? [$"{character}"]
        : char.IsAsciiLetterUpper(character) ? ["shift", $"{char.ToLowerInvariant(character)}"]
        : Plain.IndexOf(character) is >= 0 and var plain ? [SymbolKeys[plain]]
        : Shifted.IndexOf(character) is >= 0 and var shifted ? ["shift", SymbolKeys[shifted]]
        : throw Invalid($"Character {position + 1} of the text is not on a US keyboard.", "Use ASCII text.");

    private static string[] ParseCombination(string? combination)
    {
        string[] keys = [.. (combination ?? "").ToLowerInvariant().Split('-', '+').Select(ResolveAlias)];
        return keys.Length <= MaxKeysHeld && keys.All(IsKey)
            ? keys
            : throw Invalid(
                $"'{combination}' is not a key combination.",
                "Use names such as enter, esc, tab, up, f2, ctrl-c or ctrl-alt-delete."
            );
    }

    private static bool IsKey(string name) =>
        name is [>= 'a' and <= 'z'] || SymbolKeys.Contains(name) || OtherKeys.Contains(name);

    private static string ResolveAlias(string name) =>
        name switch
        {
            "enter" => "ret",
            "space" => "spc",
            "del" => "delete",
            "escape" => "esc",
            "win" => "meta_l",
            _ => name,
        };

    private static HoldfastException Invalid(string message, string hint) =>
        new(ErrorKind.Invalid, "vm.bad-keys", message, $"{hint} No key was sent.");
}
