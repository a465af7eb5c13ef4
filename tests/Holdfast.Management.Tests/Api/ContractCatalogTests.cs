using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;

namespace Holdfast.Management.Tests.Api;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ContractCatalogTests
{
    private static IReadOnlyList<Contract> All => ContractCatalog.All;

    [Theory]
    [InlineData(ApiServers.NodeSocket)]
    [InlineData(ApiServers.NodePort)]
    [InlineData(ApiServers.Rest)]
    public void Routes_are_unique_on_each_server(ApiServers server)
    {
        var routes =
            from contract in All
            where contract.Servers.HasFlag(server)
            from path in server == ApiServers.Rest ? new[] { contract.RestPath, contract.RestAlias } : [contract.Path]
            where path is not null
            select $"{contract.Method} {Regex.Replace(path, "{.*?}", "{}")}";

        Assert.NotEmpty(routes);
        Assert.Distinct(routes, StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public void All_paths_of_a_contract_have_the_same_parameters()
    {
        static string[] Parameters(string path) => [.. path.Split('/').Where(segment => segment.StartsWith('{'))];

        Assert.All(All, contract =>
        {
            Assert.Equal(Parameters(contract.Path), Parameters(contract.RestPath));
            Assert.Equal(Parameters(contract.Path), Parameters(contract.RestAlias ?? contract.Path));
        });
    }

    // ContractJson takes the first match, so a second context with other options would be ignored silently.
    [Fact]
    public void Every_message_belongs_to_exactly_one_json_context()
    {
        var messages = All.SelectMany(contract =>
                new[] { contract.RequestType, contract.ResponseType, contract.ReadOnlyFieldsOf }
            )
            .OfType<Type>()
            .Where(type => type != typeof(string) && type != typeof(Stream))
            .Select(type => IsLineStream(type) ? type.GenericTypeArguments[0] : type)
            .Distinct();

        Assert.NotEmpty(messages);
        Assert.All(messages, type =>
        {
            var contexts = ContractJson.Contexts.Where(context => context.GetTypeInfo(type) is not null).ToList();
            // Other contexts may have it as a part of their messages, but the lookup must find its own first.
            var owners = contexts.Count == 1 ? contexts : contexts.FindAll(context => Declares(context, type));
            Assert.Same(Assert.Single(owners), contexts[0]);
        });

        static bool Declares(JsonSerializerContext context, Type type) =>
            context
                .GetType()
                .CustomAttributes.Any(attribute =>
                    attribute.ConstructorArguments is [var declared] && type.Equals(declared.Value)
                );
    }

    [Theory]
    [InlineData(typeof(Policy))]
    [InlineData(typeof(AlertRule))]
    [InlineData(typeof(AlertChannel))]
    [InlineData(typeof(ManagementSettings))]
    public void Stored_documents_refuse_unknown_fields(Type type) =>
        Assert.Equal(JsonUnmappedMemberHandling.Disallow, ContractJson.Of(type).Options.UnmappedMemberHandling);

    [Fact]
    public void Responses_of_a_newer_agent_may_have_unknown_fields()
    {
        var responses = All.Where(contract => contract.Servers.HasFlag(ApiServers.NodeSocket))
            .Select(contract => contract.ResponseType)
            .Where(type => type != typeof(Stream))
            .Select(type => ContractJson.Of(IsLineStream(type) ? type.GenericTypeArguments[0] : type));

        Assert.All(responses, info =>
            Assert.Equal(JsonUnmappedMemberHandling.Skip, info.Options.UnmappedMemberHandling)
        );
    }

    [Fact]
    public void Only_signing_in_and_out_changes_something_below_operator_access() =>
        Assert.Equivalent(
            new[] { $"{UserApi.SignIn}", $"{UserApi.SignOut}", $"{SecondFactorApi.Enroll}" },
            All.Where(contract => contract.Changes && contract.Level < AccessLevel.Operator)
                .Select(contract => $"{contract}"),
            strict: true
        );

    [Fact]
    public void Every_destructive_act_belongs_to_a_contract()
    {
        var declared = typeof(DestructiveActs).GetFields().Select(field => (DestructiveAct)field.GetValue(null)!);

        Assert.Equal(declared.OrderBy(act => act.Name, StringComparer.Ordinal), DestructiveActs.All);
    }

    // An approved request runs while its requester is away, and its outcome is stored as one sentence.
    [Fact]
    public void An_operation_that_can_need_approval_does_not_stream() =>
        Assert.DoesNotContain(All, contract =>
            !contract.Acts.IsEmpty
            && contract.Servers.HasFlag(ApiServers.Rest)
            && (contract.ResponseType == typeof(Stream) || IsLineStream(contract.ResponseType))
        );

    private static bool IsLineStream(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IAsyncEnumerable<>);
}
