using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Contracts;
using Holdfast.Management.Api;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class OpenApiSchemasTests
{
    private static readonly JsonSerializerOptions WritingNulls = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    private static readonly JsonSerializerOptions OmittingNulls = new(WritingNulls)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private enum Speed
    {
        Slow,
        Fast,
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_response_requires_the_fields_that_the_serializer_always_writes(bool omitNulls)
    {
        var type = (omitNulls ? OmittingNulls : WritingNulls).GetTypeInfo(typeof(Sample));
        var written = JsonSerializer.SerializeToNode(new Sample("a", null), type)!.AsObject();

        var schema = new OpenApiSchemas([type]).Components()["Sample"]!;

        Assert.Equal(written.Select(field => field.Key), schema["required"]!.AsArray().GetValues<string>());
        AssertJson(omitNulls ? "'string'" : "['string','null']", schema["properties"]!["note"]!["type"]);
    }

    [Fact]
    public void A_request_may_omit_fields_that_are_nullable_or_have_a_default()
    {
        var schemas = new OpenApiSchemas([]);

        schemas.OfRequest(OmittingNulls.GetTypeInfo(typeof(Sample)));

        var schema = schemas.Components()["Sample"]!;
        AssertJson("['name']", schema["required"]);
        AssertJson("{'type':['string','null']}", schema["properties"]!["note"]);
        AssertJson("{'type':'integer','default':3}", schema["properties"]!["retries"]);
    }

    [Fact]
    public void A_record_in_both_a_request_and_a_response_has_a_component_for_each()
    {
        var type = WritingNulls.GetTypeInfo(typeof(Sample));
        var schemas = new OpenApiSchemas([type]);

        var request = schemas.OfRequest(type);

        AssertJson("{'$ref':'#/components/schemas/SampleInput'}", request);
        Assert.Equal(["Sample", "SampleInput", "Speed"], schemas.Components().Select(component => component.Key));
    }

    [Fact]
    public void Nested_records_and_enums_are_components_and_converters_have_their_own_schema()
    {
        var components = new OpenApiSchemas([WritingNulls.GetTypeInfo(typeof(Sample))]).Components();

        var properties = components["Sample"]!["properties"]!;
        AssertJson("{'anyOf':[{'$ref':'#/components/schemas/Sample'},{'type':'null'}]}", properties["parent"]);
        AssertJson("{'$ref':'#/components/schemas/Speed'}", properties["speed"]);
        AssertJson("{'type':'string','enum':['slow','fast']}", components["Speed"]);
        AssertJson("{'type':['number','null']}", properties["timeout"]);
        Assert.Null(properties["secret"]);
    }

    [Fact]
    public void Two_different_schemas_cannot_share_a_name()
    {
        JsonTypeInfo[] types = [WritingNulls.GetTypeInfo(typeof(Sample)), OmittingNulls.GetTypeInfo(typeof(Sample))];

        var error = Assert.Throws<InvalidOperationException>(() => new OpenApiSchemas(types));

        Assert.Contains("named Sample", error.Message, StringComparison.Ordinal);
    }

    private static void AssertJson(string expected, JsonNode? actual) =>
        Assert.Equal(expected.Replace('\'', '"'), actual?.ToJsonString());

    private sealed record Sample(string Name, string? Note, int Retries = 3, Sample? Parent = null)
    {
        public Speed Speed { get; init; }

        [JsonConverter(typeof(SecondsConverter))]
        public TimeSpan? Timeout { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Comment { get; init; }

        [JsonIgnore]
        public string? Secret { get; init; }
    }
}
