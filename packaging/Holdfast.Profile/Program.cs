using Holdfast.Profile;
using Mono.Cecil;

// Converts the profile on standard input for crossgen2. HOME is the assembly that gets the compiled methods.
if (args is not [var output, var home, .. var assemblies])
{
    Console.Error.WriteLine("usage: Holdfast.Profile OUTPUT.mibc HOME.dll ASSEMBLY.dll… <PROFILE");
    return 2;
}

var resolver = new MethodResolver(assemblies.Select(ModuleDefinition.ReadModule));
var lines = Console.In.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
var found = lines.Select(line => resolver.Resolve(line).ToList()).ToList();

// Only listed methods are compiled, so the list also has HOME's own.
var own = ModuleDefinition
    .ReadModule(home)
    .GetTypes()
    .SelectMany(type => type.Methods)
    .Where(method =>
        method is { HasBody: true, HasGenericParameters: false, DeclaringType.HasGenericParameters: false }
    );
MibcFile.Write(output, found.SelectMany(methods => methods).Concat(own));

if (found.Count(methods => methods.Count == 0) is var gone && gone > lines.Length / 10)
    Console.Error.WriteLine($"warning: {gone} methods of the profile no longer exist. Run packaging/record-profile.");
return 0;
