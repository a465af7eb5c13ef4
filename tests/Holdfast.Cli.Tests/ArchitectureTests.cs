using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Holdfast.Cli.Daemons;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Tests;

/// <summary>Keeps the services apart from the command line and from the agent. See <c>docs/design/overview.md</c>.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ArchitectureTests
{
    [Theory]
    [InlineData("Holdfast.Workers")]
    [InlineData("Holdfast.DisasterRecovery")]
    public void A_service_has_no_options_and_no_terminal(string assembly) =>
        Assert.Empty(TypesUsedBy(assembly, "System.CommandLine", "Spectre", "System.Console"));

    [Theory]
    [InlineData("Holdfast.Workers", "DiskInspector RecoveryPaths")]
    [InlineData(
        "Holdfast.DisasterRecovery",
        "DeclarationReader DiskEncryption DiskInspector MachineGauge RecoveryKey ReplacementToken"
    )]
    public void A_service_uses_only_the_agents_stateless_readers(string assembly, string types) =>
        Assert.Equal(types, string.Join(' ', TypesUsedBy(assembly, "Holdfast.Agent").Order()));

    [Fact]
    public void The_command_line_holds_no_worker_and_no_scenario() =>
        Assert.DoesNotContain(typeof(HelperCommand).Assembly.GetTypes(), type =>
            type.IsAssignableTo(typeof(IWorker)) || type.IsAssignableTo(typeof(IDisasterScenario))
        );

    [Fact]
    public void Every_helper_call_has_its_serializers_and_one_handler()
    {
        dynamic[] calls =
        [
            .. from type in typeof(HelperHandler).Assembly.GetExportedTypes()
            from property in type.GetProperties(BindingFlags.Public | BindingFlags.Static)
            where property.PropertyType.Name == typeof(HelperCall<,>).Name
            select property.GetValue(null),
            .. Enum.GetValues<WriteBackPhase>().Select(WriteBackHelpers.For),
        ];

        Assert.All(calls, call =>
            Assert.True((object)call.RequestType is not null && (object)call.ResultType is not null)
        );
        Assert.Equal(
            calls.Select(call => (string)call.Name).Distinct().Order(),
            HelperCommand.Handlers.Select(handler => handler.Name).Order()
        );
    }

    private static List<string> TypesUsedBy(string assembly, params string[] prefixes)
    {
        using var image = new PEReader(File.OpenRead(Path.Join(AppContext.BaseDirectory, $"{assembly}.dll")));
        var metadata = image.GetMetadataReader();
        return
        [
            .. from type in metadata.TypeReferences.Select(metadata.GetTypeReference)
            let name = metadata.GetString(type.Name)
            let fullName = $"{metadata.GetString(type.Namespace)}.{name}"
            where prefixes.Any(prefix => fullName.StartsWith(prefix, StringComparison.Ordinal))
            select name,
        ];
    }
}
