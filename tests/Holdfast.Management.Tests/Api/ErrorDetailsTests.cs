using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Configuration;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Holdfast.Management.Recoveries;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Tests.Api;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ErrorDetailsTests
{
    private static readonly HoldfastException Error = new(
        ErrorKind.Conflict,
        "some.code",
        "Text.",
        details: new(SuggestedAction.Start("role:web"), [new("name", "is missing.")], [new(2, "0a1b2c3d")], 20)
    );

    [Fact]
    public void Details_survive_the_formats_between_a_helper_and_a_client()
    {
        var inAgent = Send(HelperError.Of(Error), HelperJson.Default.HelperError).ToException();
        var inManagement = ApiProblems.ToException(Send(ApiProblems.From(inAgent), ApiJson.Default.ApiProblem));
        var inClient = Problems.ToException(Send(ApiProblems.From(inManagement), ApiJson.Default.ApiProblem));

        Assert.Equivalent(Error.Details, inClient.Details, strict: true);
    }

    [Fact]
    public async Task A_JSON_value_that_cannot_be_parsed_is_listed_with_its_key()
    {
        var http = new DefaultHttpContext();
        http.Request.Body = new MemoryStream("""{"lifetimeSeconds":"long"}"""u8.ToArray());

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            NodeApi.BodyAsync(http, ApiJson.Default.TokenRequest)
        );

        Assert.Equal([new("lifetimeSeconds", "must be a whole number within its range.")], error.Details!.InvalidKeys!);
    }

    [Fact]
    public void Only_a_wrapper_with_the_same_code_keeps_the_details()
    {
        Assert.Same(Error.Details, new HoldfastException(Error.Kind, Error.Code, "More.", inner: Error).Details);
        Assert.Null(new HoldfastException(Error.Kind, "other.code", "More.", inner: Error).Details);
    }

    [Fact]
    public void A_recovery_reports_the_keys_of_its_request()
    {
        var problem = new SpecProblem("roles.r.resources.iscsi.chap-user", "requires chap-secret-file.");

        var error = RecoveryErrors.Translate(DeclarationErrors.Of([problem]));

        Assert.Equal("iscsi.chapUser: requires iscsi.chapSecretFile.", error.Message);
        Assert.Equal("iscsi.chapUser", Assert.Single(error.Details!.InvalidKeys!).Key);
    }

    [Fact]
    public void A_recovery_keeps_the_text_of_a_node_that_sends_no_keys()
    {
        var error = RecoveryErrors.Translate(new(ErrorKind.Invalid, "declaration.invalid", "Text."));

        Assert.Equal(("recovery.invalid", "Text."), (error.Code, error.Message));
    }

    [Theory]
    [InlineData("error: Any [words]. [lock.held]", "lock.held")]
    [InlineData("""{"detail":"Any words.","code":"lock.held"}""", "lock.held")]
    [InlineData("error: The file [lock.held] is missing.", null)]
    [InlineData("warning: Any words. [lock.held]", null)]
    [InlineData("{ no JSON", null)]
    public void The_code_of_a_command_is_read_from_either_error_format(string line, string? code) =>
        Assert.Equal(code, ErrorLine.Parse(line)?.Code);

    private static T Send<T>(T value, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(JsonSerializer.Serialize(value, type), type)!;
}
