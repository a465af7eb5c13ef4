using System.Text.Json.Nodes;
using Holdfast.Management.Declarations.Kinds;

namespace Holdfast.Management.Declarations;

/// <summary>One document of an <see cref="ObjectKind"/>.</summary>
/// <param name="Name">Empty for a kind that exists once.</param>
/// <param name="Value">Its JSON, in which every secret that it refers to is unopened.</param>
internal sealed record DeclaredObject(
    ObjectKind Kind,
    string Name,
    JsonObject Value,
    IReadOnlyList<SecretReference> Secrets
)
{
    public string Path => Kind.PathOf(Name);
}
