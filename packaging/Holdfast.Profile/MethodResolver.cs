using Mono.Cecil;

namespace Holdfast.Profile;

/// <summary>Finds the methods that a line of the profile names.</summary>
internal sealed class MethodResolver(IEnumerable<ModuleDefinition> modules)
{
    private const string Shared = "System.Private.CoreLib!System.__Canon";

    // It stands for every reference type in shared generic code. crossgen2 knows it only by this assembly's name.
    private static readonly TypeReference Canon = new(
        "System",
        "__Canon",
        module: null,
        new AssemblyNameReference("System.Private.Canon", new(0, 0))
    );

    private readonly ILookup<string, TypeDefinition> _types = modules
        .SelectMany(module => module.GetTypes())
        .ToLookup(type => ProfileNames.OfType(type.Module.Assembly.Name.Name, type.FullName.Replace('/', '+')));

    /// <summary>Returns every overload that fits, and nothing if the code no longer has a type or the method.</summary>
    public IEnumerable<MethodReference> Resolve(string line)
    {
        var words = new Queue<string>(line.Split(' '));
        var owners = ReadType(words);
        if (!words.TryDequeue(out var name))
            return [];
        List<List<TypeReference>> arguments = [];
        while (words.Count > 0)
            arguments.Add(ReadType(words));
        return from owner in owners
            from method in ((TypeDefinition)owner.GetElementType()).Methods
            where method.HasBody && method.GenericParameters.Count == arguments.Count
            where ProfileNames.WithoutNumbers(method.Name) == name
            from combination in Combinations(arguments)
            select Instantiate(method, owner, combination);
    }

    private static IEnumerable<TypeReference[]> Combinations(List<List<TypeReference>> choices) =>
        choices.Aggregate(
            (IEnumerable<TypeReference[]>)
                [
                    [],
                ],
            (starts, types) => from start in starts from type in types select (TypeReference[])[.. start, type]
        );

    private static TypeReference Instantiate(TypeDefinition type, TypeReference[] arguments)
    {
        var instance = new GenericInstanceType(type);
        Array.ForEach(arguments, instance.GenericArguments.Add);
        return arguments.Length == 0 ? type : instance;
    }

    private static MethodReference Instantiate(MethodDefinition method, TypeReference owner, TypeReference[] arguments)
    {
        var member = new MethodReference(method.Name, method.ReturnType, owner)
        {
            HasThis = method.HasThis,
            CallingConvention = method.CallingConvention,
        };
        foreach (var parameter in method.Parameters)
            member.Parameters.Add(new(parameter.ParameterType));
        foreach (var parameter in method.GenericParameters)
            member.GenericParameters.Add(new(parameter.Name, member));

        var instance = new GenericInstanceMethod(member);
        Array.ForEach(arguments, instance.GenericArguments.Add);
        return arguments.Length == 0 ? member : instance;
    }

    /// <summary>Returns several types for a generated name, because the profile omits its number.</summary>
    private List<TypeReference> ReadType(Queue<string> words)
    {
        if (!words.TryDequeue(out var name))
            return [];
        if (name == Shared)
            return [Canon];
        if (name == ProfileNames.Array)
            return [.. ReadType(words).Select(element => new ArrayType(element))];

        var arity = _types[name].FirstOrDefault()?.GenericParameters.Count ?? 0;
        var arguments = Enumerable.Range(0, arity).Select(_ => ReadType(words)).ToList();
        return
        [
            .. from type in _types[name]
            where type.GenericParameters.Count == arity
            from combination in Combinations(arguments)
            select Instantiate(type, combination),
        ];
    }
}
