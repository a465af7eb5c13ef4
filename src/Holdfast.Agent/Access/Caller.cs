using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Agent.Access;

/// <summary>Who sends a request, as the transport proves it: never as the request says.</summary>
/// <param name="Who">For people: <c>user alice</c>, <c>node b</c>, <c>certificate ops (1A2B…)</c>.</param>
/// <param name="From">Where from: a socket of which node, or an address.</param>
/// <param name="Level">What they may do.</param>
/// <param name="Subjects">What could be granted something.</param>
internal sealed record Caller(string Who, string From, AccessLevel Level, ImmutableArray<string> Subjects)
{
    /// <summary>The caller that <see cref="Gate"/> has authenticated.</summary>
    public static Caller Of(HttpContext http) => http.Features.GetRequiredFeature<Caller>();

    /// <summary>A role as YAML, with its secrets masked below administrator.</summary>
    public string Show(RoleSpec role) => DeclarationWriter.Write(Level == AccessLevel.Admin ? role : RoleMask.Of(role));

    /// <summary>Reads a <see cref="CallerText"/>; null when it is invalid.</summary>
    public static Caller? Parse(string text) => CallerText.Parse(text) is var (level, address, name) ? new Caller(name, address, level, []) : null;
}
