using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.FileProviders;

namespace Holdfast.Hosting;

/// <summary>Serves the static files of the web console.</summary>
public static class ConsoleFiles
{
    public static string InstalledDirectory => Path.Join(AppContext.BaseDirectory, "console");

    /// <summary>Whether a request is for a file whose name has the hash of its content.</summary>
    public static bool IsAsset(HttpContext http) => http.Request.Path.StartsWithSegments("/assets");

    /// <summary>Serves the files that exist in a directory, and passes other requests on.</summary>
    public static void UseConsoleFiles(this IApplicationBuilder app, string? directory)
    {
        if (!Directory.Exists(directory))
            return;
        app.UseStaticFiles(
            new StaticFileOptions
            {
                FileProvider = new PhysicalFileProvider(directory),
                OnPrepareResponse = file =>
                    file.Context.Response.Headers.CacheControl = IsAsset(file.Context)
                        ? "public, max-age=31536000, immutable"
                        : "no-cache",
            }
        );
    }
}
