using System.Globalization;

namespace Holdfast.Vault.Snapshots;

/// <summary>A user or a group of the machine on which a snapshot was made.</summary>
/// <param name="Name">Empty if the snapshot has only its number.</param>
public readonly record struct RecordedAccount(bool IsGroup, uint Id, string Name)
{
    public string Kind => IsGroup ? "group" : "user";

    internal static RecordedAccount? Parse(string text) =>
        text.Split(' ', 3) is [("user" or "group") and var kind, var number, var name]
        && uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? new(kind == "group", id, name)
            : null;

    internal string Format() => $"{Kind} {Id} {Name}";
}
