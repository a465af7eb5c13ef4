using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Holdfast.Cli.Machine;
using Holdfast.Contracts.Client;

namespace Holdfast.Cli.Client;

/// <summary>The JSON types of the command line itself.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(CheckResult))]
[JsonSerializable(typeof(DryRunResult))]
[JsonSerializable(typeof(VersionInfo))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(JsonObject))]
internal sealed partial class CliJson : JsonSerializerContext
{
    /// <summary>Gets the command line's own types, printed like <see cref="ClientJson.ForPrinting{T}"/>.</summary>
    public static CliJson Printed => field ??= new(ClientJson.Relax(Default.Options));
}
