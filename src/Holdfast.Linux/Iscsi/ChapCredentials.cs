namespace Holdfast.Linux.Iscsi;

/// <summary>What an initiator logs in with.</summary>
public sealed record ChapCredentials(string User, string Secret)
{
    public const string Requirement = "1 to 255 printable ASCII characters, without a space at either end";

    /// <summary>Whether open-iscsi reads a user or secret back from its line-based records unchanged.</summary>
    public static bool IsValid(string text) =>
        text.Length is > 0 and <= 255 && text == text.Trim() && text.All(letter => letter is >= ' ' and <= '~');

    public override string ToString() => User;
}
