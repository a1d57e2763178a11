"""Compiles and runs the code of the manual's pages as it is printed, and runs the example for ASP.NET. Both use the NuGet packages."""
import json
import os
import re
import socket
import subprocess
import time
import urllib.request
from pathlib import Path

import pytest
from conftest import ROOT, Deployment

PACKAGES = os.environ.get("STRONGROOM_PACKAGES", str(ROOT / "artifacts/packages"))
DOTNET_PAGES = ["docs/use/dotnet.md", "src/client/Strongroom.Client/README.md", "src/client/Strongroom.AspNetCore/README.md"]


def blocks(page: str, language: str) -> list[str]:
    found = re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text(), re.S | re.M)
    assert found, page
    return found


def credentials(deployment: Deployment) -> dict[str, str]:
    return dict(zip(("HSM_USER", "HSM_PASSWORD"), deployment.variables["STRONGROOM_PIN"].split(":", 1)))


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("page")
    (folder / "Page.csproj").write_text(f"""<Project Sdk="Microsoft.NET.Sdk.Web">
      <PropertyGroup>
        <TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
        <TreatWarningsAsErrors>true</TreatWarningsAsErrors><NoWarn>NU1603</NoWarn><NuGetAudit>false</NuGetAudit><RunAnalyzers>false</RunAnalyzers>
        <RestoreAdditionalProjectSources>{PACKAGES}</RestoreAdditionalProjectSources><RestorePackagesPath>obj/packages</RestorePackagesPath>
      </PropertyGroup>
      <ItemGroup><PackageReference Include="Strongroom.AspNetCore" Version="{(ROOT / "VERSION").read_text().strip()}" /></ItemGroup>
    </Project>""")
    return folder


def serve_until_healthy(command: Path, folder: Path, variables: dict[str, str]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as free:
        url = f"http://127.0.0.1:{free.getsockname()[1]}"
    direct, end = urllib.request.build_opener(urllib.request.ProxyHandler({})), time.monotonic() + 120
    with subprocess.Popen([command, "--urls", url], cwd=folder, env=variables) as server:
        try:
            while server.poll() is None and time.monotonic() < end:
                try:
                    assert direct.open(f"{url}/health").read() == b"Healthy"
                    return
                except OSError:
                    time.sleep(0.2)
            pytest.fail("the server did not become healthy")
        finally:
            server.kill()


@pytest.mark.parametrize("code", [pytest.param(code, id=f"{page}-{number}") for page in DOTNET_PAGES for number, code in enumerate(blocks(page, "csharp"))])
def test_dotnet_code_runs_twice(deployment: Deployment, project: Path, code: str) -> None:
    (project / "Program.cs").write_text(code)
    deployment.run("dotnet", "build", "--disable-build-servers", "--output", "bin", cwd=project)
    for _ in range(2):
        if "app.Run()" in code:
            serve_until_healthy(project / "bin/Page", project, deployment.variables)
            assert all("<encryptedKey label=" in file.read_text() for file in project.glob("keys/*.xml"))
        else:
            assert deployment.run(project / "bin/Page", cwd=project, **credentials(deployment))


def test_trimmed_application_reads_its_key_after_a_restart(deployment: Deployment, project: Path, tmp_path: Path) -> None:
    (project / "Program.cs").write_text(blocks("src/client/Strongroom.AspNetCore/README.md", "csharp")[0])
    options = ["--disable-build-servers", "--use-current-runtime", "-p:PublishTrimmed=true", "-p:TreatWarningsAsErrors=false"]
    deployment.run("dotnet", "publish", *options, "--output", tmp_path, cwd=project)
    for _ in range(2):
        serve_until_healthy(tmp_path / "Page", tmp_path, deployment.variables)
        assert len(list(tmp_path.glob("keys/*.xml"))) == 1


@pytest.mark.parametrize("code", [pytest.param(code, id=str(number)) for number, code in enumerate(blocks("docs/use/java.md", "java"))])
def test_java_code_runs(deployment: Deployment, jar: Path, tmp_path: Path, code: str) -> None:
    cluster = json.loads(Path(deployment.variables["STRONGROOM_PKCS11_CONFIG"]).read_text())["clusters"][0]
    (tmp_path / "Page.java").write_text(code)
    assert deployment.run("java", "-cp", jar, tmp_path / "Page.java", cluster["hsms"][0]["address"], cluster["ca_file"], **credentials(deployment))


def test_example_loses_no_request_and_no_cookie(deployment: Deployment) -> None:
    assert deployment.run(ROOT / "examples/aspnet/run", deployment.folder, STRONGROOM_PACKAGES=PACKAGES).endswith("== Done\n")
