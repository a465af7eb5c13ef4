using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Store.Tests;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.Tests.Api;

public sealed class ServedContractsTests
{
    [Fact]
    public async Task Every_rest_contract_is_served_exactly_once()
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
            TimeProvider.System,
            NullLoggerFactory.Instance
        );

        Assert.Equal(
            ContractCatalog
                .All.Where(contract => contract.Servers.HasFlag(ApiServers.Rest))
                .Select(contract => $"{contract.Method} {contract.RestPath}")
                .Order(StringComparer.Ordinal),
            parts.Operations.Select(operation => $"{operation.Method} {operation.Path}").Order(StringComparer.Ordinal)
        );
    }
}
