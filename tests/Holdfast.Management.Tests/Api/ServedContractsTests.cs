using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Management.Api;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Tests.Service;
using Holdfast.Store.Tests;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.Tests.Api;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ServedContractsTests
{
    [Fact]
    public async Task Every_rest_contract_is_served_exactly_once()
    {
        var operations = await OperationsAsync();

        Assert.Equal(
            ContractCatalog
                .All.Where(contract => contract.Servers.HasFlag(ApiServers.Rest))
                .Select(contract => $"{contract.Method} {contract.RestPath}")
                .Order(StringComparer.Ordinal),
            operations.Select(operation => $"{operation.Method} {operation.Path}").Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task The_OpenAPI_document_matches_the_code()
    {
        var generated = OpenApi.Write(await OperationsAsync());
        var output = Directory.CreateDirectory(Path.Join(DevService.Root(), "artifacts"));
        await File.WriteAllTextAsync(Path.Join(output.FullName, "openapi.json"), generated);

        Assert.True(
            generated == await File.ReadAllTextAsync(Path.Join(DevService.Root(), "docs/api/openapi.json")),
            "openapi.json is out of date. Run: cp artifacts/openapi.json docs/api/"
        );
    }

    private static async Task<IReadOnlyList<Operation>> OperationsAsync()
    {
        using var folder = new TempDirectory();
        using var agent = new AgentLink(Path.Combine(folder.Path, "no-agent.sock"));
        var options = new ManagementOptions
        {
            StateDirectory = folder.Path,
            RunDirectory = folder.Path,
            Epoch = new Epoch(1, 1),
            Node = "a",
        };
        var documents = new Documents(agent, options.Epoch);

        await using var parts = new ServiceParts(
            options,
            schema: null!,
            agent,
            documents,
            "test",
            new AgentClock(TimeProvider.System),
            NullLoggerFactory.Instance
        );

        return parts.Operations;
    }
}
