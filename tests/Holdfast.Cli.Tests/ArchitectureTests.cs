using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Daemons;
using Holdfast.Cli.Tests.Reference;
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
        "DeclarationReader Dependencies DiskEncryption DiskInspector MachineGauge MemberPaths RecoveryKey "
            + "ReplacementToken ServerAccess SpecCompiler"
    )]
    public void A_service_uses_only_the_agents_stateless_readers(string assembly, string types) =>
        Assert.Equal(types, string.Join(' ', TypesUsedBy(assembly, "Holdfast.Agent").Order()));

    [Fact]
    public void The_command_line_holds_no_worker_and_no_scenario() =>
        Assert.DoesNotContain(typeof(HelperCommand).Assembly.GetTypes(), type =>
            type.IsAssignableTo(typeof(IWorker)) || type.IsAssignableTo(typeof(IDisasterScenario))
        );

    [Theory]
    [InlineData(@"^System\.Net\.Sockets\.\w+\.(Listen|Accept)|^System\.Net\.HttpListener|^Microsoft\.AspNetCore\.")]
    [InlineData(@"^System\.Net\.Http\.(HttpClient|HttpMessageInvoker|SocketsHttpHandler)\.")]
    [InlineData(@"\.(InstantServer|IscsiServer|NbdServer|VaultMounts|FuseMount|PinKeeper)\.")]
    [InlineData(@"\.(OverlayDisk\.OpenAsync|VirtualMachine\.StartAsync)$")]
    public void Listeners_HTTP_clients_and_recovery_servers_are_in_the_workers_and_not_in_the_command_line(
        string pattern
    )
    {
        Assert.Empty(MembersUsedBy("holdfast", pattern));
        Assert.NotEmpty(MembersUsedBy("Holdfast.Workers", pattern));
    }

    [Fact]
    public void Only_the_entry_point_runs_the_command_line() =>
        Assert.Single(ProductSource.Files, source =>
            source.Contains(
                $"{nameof(HoldfastCommandLine)}.{nameof(HoldfastCommandLine.RunAsync)}",
                StringComparison.Ordinal
            )
        );

    [Fact]
    public void The_contracts_hold_no_middleware_and_no_scripts()
    {
        Assert.Empty(TypesUsedBy("Holdfast.Contracts", "Microsoft.AspNetCore"));
        Assert.Empty(typeof(HelperHandler).Assembly.GetManifestResourceNames());
    }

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

    private static List<string> MembersUsedBy(string assembly, string pattern)
    {
        using var image = new PEReader(File.OpenRead(Path.Join(AppContext.BaseDirectory, $"{assembly}.dll")));
        var metadata = image.GetMetadataReader();
        return
        [
            .. from member in metadata.MemberReferences.Select(metadata.GetMemberReference)
            where member.Parent.Kind == HandleKind.TypeReference
            let type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent)
            let name = string.Join('.', new[] { type.Namespace, type.Name, member.Name }.Select(metadata.GetString))
            where Regex.IsMatch(name, pattern)
            select name,
        ];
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
