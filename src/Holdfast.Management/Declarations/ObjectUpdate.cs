using System.Text.Json.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Declarations.Kinds;

namespace Holdfast.Management.Declarations;

/// <summary>A declared object beside the stored one. Both may hold the values of secrets.</summary>
/// <param name="Before">Null if it does not exist.</param>
internal sealed record ObjectUpdate(DeclaredObject Declared, JsonObject? Before, JsonObject After)
{
    private const string Hidden = "(secret)";

    public ObjectKind Kind => Declared.Kind;

    public string Name => Declared.Name;

    /// <summary>Says what changes, without the values of secrets.</summary>
    public ObjectChange Describe()
    {
        var (before, after) = (Kind.Shape.Flatten(Before).ToDictionary(), Kind.Shape.Flatten(After).ToDictionary());
        List<FieldChange> fields =
        [
            .. from one in FieldChange.Between(before, after)
            select new FieldChange(
                $"{Declared.Path}.{one.Path}",
                Show(one.Path, one.Before, Hidden),
                Show(one.Path, one.After, "(new secret)")
            ),
        ];
        var action =
            Before is null ? "create"
            : fields.Count > 0 ? "update"
            : "unchanged";
        return new(Kind.Name, Name, action, fields);
    }

    public override string ToString() => Kind.LabelOf(Name);

    private string? Show(string key, string? text, string instead) =>
        text is not null && Kind.Shape.Secrets.Any(secret => secret.Key == key && secret.Shape.Hides(text))
            ? instead
            : text;
}
