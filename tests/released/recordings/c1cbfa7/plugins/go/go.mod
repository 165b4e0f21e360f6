module example.invalid/plugin

go 1.19
